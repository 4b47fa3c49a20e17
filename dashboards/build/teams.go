package build

// The option "All" also matches the empty value, so it includes the workloads whose owner is unknown.
const (
	selectedTeams = `team=~"$team"`
	// otherTeams has the workloads that are not selected. Every workload has a rank.
	otherTeams = "workload:kernel_gossip_impact:rank{" + inCluster + `team!~"$team"}`
)

func teamChoice() variable {
	return choice("team", "Team", narrowed("workload:kernel_gossip_team:info"), ".*")
}

// ofTeams keeps the series of the selected teams' workloads.
func ofTeams(workloads string) string {
	return "((" + workloads + ") unless on (" + byOwner + ") " + otherTeams + ")"
}

// containersOfTeams is like ofTeams for series without a workload's labels. The modifier, such as " @ end()", may be empty.
func containersOfTeams(containers, modifier string) string {
	others := narrowed("kernel_gossip_container_info") + modifier + " and on (" + byOwner + ") " + otherTeams + modifier
	return "(" + containers + " unless on (" + by + ") (" + others + "))"
}
