package kernels

import "fmt"

// Shard returns one machine's share of the boots. The shard "2/4" has every fourth boot, from the second
// on, so that long and short boots are spread evenly. An empty shard has all boots.
func Shard(boots []Boot, shard string) ([]Boot, error) {
	if shard == "" {
		return boots, nil
	}

	var number, count int
	_, err := fmt.Sscanf(shard, "%d/%d", &number, &count)
	if err != nil || number < 1 || number > count {
		return nil, fmt.Errorf("the shard %q is invalid; write 2/4 for the second of four", shard)
	}

	var share []Boot
	for i := number - 1; i < len(boots); i += count {
		share = append(share, boots[i])
	}
	return share, nil
}
