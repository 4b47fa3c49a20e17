package build

import (
	"slices"
	"strings"
)

// linkToOthers returns a link from a dashboard to each other dashboard. Grafana's own menu of dashboards passes either no
// variables or all of them, and "All" selects nothing in a variable with a single choice.
func linkToOthers(from Dashboard, all []Dashboard) []menu {
	var links []menu
	for _, to := range all {
		if to.UID == from.UID {
			continue
		}

		url := "/d/" + to.UID + "?${datasource:queryparam}&${cluster:queryparam}"
		for _, v := range to.variables() {
			isShared := slices.ContainsFunc(from.variables(), func(own variable) bool { return own.Name == v.Name })
			if isShared && v.Multi {
				url += "&${" + v.Name + ":queryparam}"
			}
		}

		links = append(links, menu{
			Title: strings.TrimPrefix(to.Title, tag+" / "), Type: "link", URL: url, Icon: "dashboard", Tags: []string{}, KeepTime: true,
		})
	}
	return links
}

func (d Dashboard) variables() []variable { return d.Templating["list"].([]variable) }

// selectContainer returns a link from a table's column Container that changes only the variable container of the open
// dashboard. If another variable changed too, Grafana would replace the empty container of a pod-level limit.
func selectContainer(uid string, otherVariables ...string) *link {
	url := "/d/" + uid + "?${datasource:queryparam}&${__url_time_range}&${cluster:queryparam}"
	for _, name := range otherVariables {
		url += "&${" + name + ":queryparam}"
	}
	return &link{Title: "Show this container", URL: url + "&var-container=${" + clickedContainer + "}"}
}

// clickedContainer is the container label in a link of the column Container. The column's text would
// be "(pod)" where the label is empty.
const clickedContainer = "__value.raw"

// toContainer returns a link from a table's column Container to the container's dashboard.
func toContainer() *link {
	return containerLink("__data.fields.Node", "__data.fields.Namespace", "__data.fields.Pod", clickedContainer)
}

func containerLink(node, namespace, pod, container string) *link {
	return &link{
		Title: "Open the container",
		URL: "/d/" + UIDContainer + "?${datasource:queryparam}&${__url_time_range}&${cluster:queryparam}&var-instance=${" + node +
			"}&var-namespace=${" + namespace + "}&var-pod=${" + pod + "}&var-container=${" + container + "}",
	}
}

// toWorkload returns a link from a table row to its workload's dashboard.
func toWorkload() *link {
	return &link{
		Title: "Open the workload",
		URL: "/d/" + UIDWorkload + "?${datasource:queryparam}&${__url_time_range}&${cluster:queryparam}&var-namespace=${__data.fields.Namespace}" +
			"&var-workload_kind=${__data.fields.Kind}&var-workload=${__data.fields.Workload}",
	}
}

// with adds a query parameter to a link.
func (l *link) with(parameter string) *link {
	l.URL += "&" + parameter
	return l
}

// toNode returns a link from a table row to its node's dashboard.
func toNode() *link { return nodeLink("__data.fields.Node") }

func nodeLink(node string) *link {
	return &link{
		Title: "Open the node",
		URL:   "/d/" + UIDNode + "?${datasource:queryparam}&${__url_time_range}&${cluster:queryparam}&var-instance=${" + node + "}",
	}
}

// linksOf returns links to the containers, workloads or nodes that the lines of
// a graph show.
func linksOf(queries []query) []link {
	for _, q := range queries {
		switch {
		case strings.Contains(q.legend, "{{pod}}"):
			return []link{*containerLink("__field.labels.instance", "__field.labels.namespace", "__field.labels.pod", "__field.labels.container")}
		case strings.Contains(q.legend, "{{instance}}"):
			return []link{*nodeLink("__field.labels.instance")}
		}
	}
	return nil
}
