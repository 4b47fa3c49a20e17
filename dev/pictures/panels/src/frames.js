// Converts Prometheus query results to data frames, as Grafana's data source does. See
// https://grafana.com/developers/plugin-tools/key-concepts/data-frames.
import { FieldType, createDataFrame } from '@grafana/data';

const named = (format, labels) => format.replace(/\{\{\s*(\w+)\s*\}\}/g, (_, name) => labels[name] ?? '');

// Returns the display name of a series that has no legend format.
const series = ({ __name__: name = '', ...labels }) =>
  `${name}{${Object.entries(labels).map(([k, v]) => `${k}="${v}"`).join(', ')}}`;

// Grafana interrupts a line where a step has no value.
const withGaps = (points, interval) =>
  points.flatMap((point, i) => (points[i + 1]?.[0] > point[0] + interval ? [point, [point[0] + interval, null]] : [point]));

const graph = ({ refId, legendFormat }, answers, interval) =>
  answers.map(({ labels, points = [] }) => [labels, withGaps(points, interval)]).map(([labels, points]) =>
    createDataFrame({
      refId,
      fields: [
        { name: 'Time', type: FieldType.time, values: points.map(([at]) => at), config: { interval } },
        {
          name: 'Value', type: FieldType.number, labels, values: points.map(([, value]) => value),
          config: { displayNameFromDS: legendFormat ? named(legendFormat, labels) : series(labels) },
        },
      ],
    })
  );

const table = ({ refId }, answers, alone) => {
  const labels = [...new Set(answers.flatMap((a) => Object.keys(a.labels)))].filter((l) => l !== '__name__').sort();
  return [
    createDataFrame({
      refId,
      fields: [
        { name: 'Time', type: FieldType.time, values: answers.map((a) => a.points[0][0]) },
        ...labels.map((name) => ({ name, type: FieldType.string, values: answers.map((a) => a.labels[name] ?? '') })),
        { name: alone ? 'Value' : `Value #${refId}`, type: FieldType.number, values: answers.map((a) => a.points[0][1]) },
      ],
    }),
  ];
};

// Returns the data frames of any panel except a heatmap. An empty result is a frame without fields. Beside the other
// queries of a table, it gets the fields for the time and the value.
export function frames(panel, answers, interval) {
  return panel.targets.flatMap((target) => {
    const of = answers[target.refId] ?? [];
    const alone = panel.targets.length === 1;
    if (of.length === 0 && (alone || target.format !== 'table')) return [createDataFrame({ refId: target.refId, fields: [] })];
    return target.format === 'table' ? table(target, of, alone) : graph(target, of, interval);
  });
}

// Returns the cells of a heatmap. Native histograms are used as they are. For classic histograms,
// each cell is the difference between neighboring buckets.
export function cells(panel, answers) {
  const all = panel.targets.flatMap((t) => answers[t.refId] ?? []);
  const native = all.flatMap((a) => a.histograms ?? []).flatMap(({ at, buckets }) =>
    buckets.map(([low, high, count]) => ({ at, low, high, count })));
  if (native.length > 0) return native;
  const classic = all.filter((a) => a.labels.le).map((a) => ({ le: Number(a.labels.le.replace('+Inf', 'Infinity')), points: a.points })).sort((a, b) => a.le - b.le);
  return classic.flatMap(({ le, points }, i) =>
    points.map(([at, value], j) => ({
      at, high: le, low: i > 0 ? classic[i - 1].le : le / 2, count: value - (i > 0 ? classic[i - 1].points[j]?.[1] ?? 0 : 0),
    }))).filter((c) => c.count > 0 && Number.isFinite(c.high));
}
