package kernels

import (
	"bytes"
	"testing"

	"github.com/cilium/ebpf/btf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTagFields(t *testing.T) {
	pointer := &btf.Pointer{Target: &btf.Int{Name: "int", Size: 4}}
	holder := &btf.Struct{Size: 16, Members: []btf.Member{{Name: "net", Type: pointer}, {Name: "rcu", Type: pointer, Offset: 64}}}
	proto := &btf.FuncProto{Return: pointer}
	builder, err := btf.NewBuilder([]btf.Type{
		&btf.Typedef{Name: "possible_net_t", Type: holder}, &btf.Func{Name: "acpi_ut_a", Type: proto}, &btf.Func{Name: "acpi_ut_b", Type: proto},
	}, nil)
	require.NoError(t, err)
	section, err := builder.Marshal(nil, nil)
	require.NoError(t, err)

	assert.EqualError(t, splitBTF(section).tagFields([]string{"possible_net_t.gone"}), "the BTF has no field possible_net_t.gone")
	require.NoError(t, splitBTF(section).tagFields([]string{"possible_net_t.net"}))

	spec, err := btf.LoadSpecFromReader(bytes.NewReader(section))
	require.NoError(t, err)
	var tagged *btf.Typedef
	require.NoError(t, spec.TypeByName("possible_net_t", &tagged))
	members := tagged.Type.(*btf.Struct).Members
	assert.Equal(t, &btf.Pointer{Target: &btf.TypeTag{Value: "rcu", Type: pointer.Target}}, members[0].Type)
	assert.Equal(t, pointer, members[1].Type, "other pointers to the same type have no tag")
}
