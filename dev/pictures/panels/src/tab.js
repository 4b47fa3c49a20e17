// Runs a dashboard's variables and links with @grafana/scenes, as a browser tab with Grafana does. The server of this
// page answers the variables' queries.
import { FieldType, createTheme } from '@grafana/data';
import { setDataSourceSrv, setRunRequest } from '@grafana/runtime';
import {
  DataSourceVariable, EmbeddedScene, QueryVariable, SceneCanvasText, SceneTimeRange, SceneVariableSet, sceneGraph, sceneUtils,
} from '@grafana/scenes';
import { prepare } from './panels.jsx';

// Grafana lists data sources by name, so the default is not the first.
const sources = [{ uid: 'archive', name: 'Archive' }, { uid: 'main', name: 'Main', isDefault: true }];

// Formats a variable's value for a query, as the Prometheus data source does.
function forQuery(value, variable) {
  if (!variable.multi && !variable.includeAll) return value;
  const patterns = [value].flat().map((text) => text.replace(/[$^*{}[\]+?.()|]/g, '\\\\$&'));
  return patterns.length === 1 ? patterns[0] : `(${patterns.join('|')})`;
}

let scene;

const prometheus = {
  async metricFindQuery(query) {
    const response = await fetch(`choices?${new URLSearchParams({ query: sceneGraph.interpolate(scene, query, {}, forQuery) })}`);
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()).map((text) => ({ text }));
  },
};
setDataSourceSrv({ getList: () => sources, get: async () => prometheus });
setRunRequest(() => { throw new Error('variables use metricFindQuery'); });

// Converts a variable of the JSON model, as Grafana does when it loads a dashboard.
function toVariable({ name, type, current, query, datasource, refresh, sort, multi, includeAll, allValue }) {
  const state = { name, value: current?.value ?? '', text: current?.text ?? '', isMulti: multi, includeAll, defaultToAll: includeAll, allValue };
  if (type === 'datasource') {
    return new DataSourceVariable({ ...state, pluginId: query, defaultOptionEnabled: state.value === 'default' && state.text === 'default' });
  }
  return new QueryVariable({ ...state, query, datasource, refresh, sort });
}

// Waits until no variable loads, and returns what is selected.
async function settle() {
  const set = scene.state.$variables;
  const { variables } = set.state;
  do {
    await new Promise((done) => setTimeout(done));
  } while (variables.some((v) => set.isVariableLoadingOrWaitingToUpdate(v)));

  const failed = variables.find((v) => v.state.error);
  if (failed) throw new Error(`variable ${failed.state.name}: ${failed.state.error}`);

  const each = (read) => Object.fromEntries(variables.map((v) => [v.state.name, read(v)]));
  return {
    values: each((v) => [v.state.value].flat()),
    inQueries: each((v) => sceneGraph.interpolate(scene, `$${v.state.name}`, {}, forQuery)),
  };
}

let deactivate = [];

window.openDashboard = (dashboard, search) => {
  deactivate.forEach((undo) => undo());
  const variables = dashboard.templating.list.map(toVariable);
  scene = new EmbeddedScene({
    $timeRange: new SceneTimeRange(dashboard.time), $variables: new SceneVariableSet({ variables }), body: new SceneCanvasText({ text: '' }),
  });
  sceneUtils.syncStateFromSearchParams(scene, new URLSearchParams(search));
  deactivate = [scene, ...variables].map((object) => object.activate());
  return settle();
};

window.changeURL = (search) => {
  sceneUtils.syncStateFromSearchParams(scene, new URLSearchParams(search));
  return settle();
};

window.refresh = () => {
  scene.state.$timeRange.onRefresh();
  return settle();
};

const interpolate = (text, scopedVars, format) => sceneGraph.interpolate(scene, text, scopedVars, format);

// A link of the type "dashboards" is a menu, which leads to each of the other dashboards.
function topLinks({ uid, links }, uids) {
  return links.flatMap(({ type, url, includeVars }) => {
    const urls = type === 'dashboards' ? uids.filter((other) => other !== uid).map((other) => `/d/${other}?`) : [url];
    return urls.map((to) => ({ from: 'the top', url: interpolate(includeVars ? `${to}&\${__all_variables}` : to) }));
  });
}

// Returns the links of each cell of a table, and of each line of a graph.
function* dataLinks(panel, frames) {
  for (const frame of frames) {
    for (const [column, field] of frame.fields.entries()) {
      if (field.type === FieldType.time || !field.config.links?.length) continue;
      const names = frame.fields.slice(0, column + 1); // These columns identify what was clicked.
      for (let row = 0; row < (panel.type === 'table' ? frame.length : 1); row++) {
        const labels = field.labels ?? Object.fromEntries(names.map((f) => [f.name, f.values[row] ?? '']));
        for (const { href } of field.getLinks({ valueRowIndex: row })) yield { from: panel.title, url: href, labels };
      }
    }
  }
}

// Returns all links of the open dashboard. The argument played has the results of its queries.
window.listLinks = async (played, uids) => {
  const links = topLinks(played.dashboard, uids);
  for (const panel of played.dashboard.panels.flatMap((p) => p.panels ?? [p])) {
    const { series = [] } = await prepare(panel, played, createTheme(), interpolate);
    links.push(...dataLinks(panel, series));
  }
  return links;
};

// Returns the texts of a table's cells, by row and by the title of the column.
window.readTable = async (played, id) => {
  const panel = played.dashboard.panels.flatMap((p) => p.panels ?? [p]).find((p) => p.id === id);
  const { series } = await prepare(panel, played, createTheme());
  return series.flatMap((frame) => Array.from({ length: frame.length }, (_, row) =>
    Object.fromEntries(frame.fields.map((f) => [f.config.displayName ?? f.name, f.display(f.values[row]).text]))));
};
