// Draws one panel of a dashboard with Grafana's own components.
import {
  FieldConfigOptionsRegistry, FieldMatcherID, FieldType, applyFieldOverrides, dateTime, fieldMatchers, getFieldDisplayValues, getValueFormat,
  formattedValueToString, standardTransformers, standardTransformersRegistry, transformDataFrame,
} from '@grafana/data';
import { BigValue, Table, TimeSeries, UPlotChart, UPlotConfigBuilder, VizLayout } from '@grafana/ui';
import { firstValueFrom } from 'rxjs';
import { cells, frames } from './frames.js';

standardTransformersRegistry.setInit(() =>
  [...new Set(Object.values(standardTransformers))].map((transformation) => ({ id: transformation.id, name: transformation.name, transformation: async () => transformation })));

// Grafana's panels register every option that a dashboard may set. This function accepts all
// options that the given dashboard sets.
function options({ defaults, overrides }) {
  const own = ['unit', 'decimals', 'min', 'max', 'noValue', 'color', 'thresholds', 'mappings', 'links', 'displayName'];
  const custom = new Set([
    ...Object.keys(defaults.custom ?? {}).map((name) => `custom.${name}`),
    ...overrides.flatMap((o) => o.properties.map((p) => p.id)).filter((id) => id.startsWith('custom.')),
  ]);
  return new FieldConfigOptionsRegistry(() => [...own, ...custom].map((id) => ({
    id, name: id, path: id.replace(/^custom\./, ''), isCustom: id.startsWith('custom.'), process: (value) => value, shouldApply: () => true,
  })));
}

// JSON has no infinity, so the first threshold step has no value. Restore -Infinity.
function steps(config) {
  const whole = (t) => t && { ...t, steps: t.steps.map((s) => ({ ...s, value: s.value ?? -Infinity })) };
  return {
    defaults: { ...config.defaults, thresholds: whole(config.defaults.thresholds) },
    overrides: config.overrides.map((o) => ({
      ...o, properties: o.properties.map((p) => (p.id === 'thresholds' ? { ...p, value: whole(p.value) } : p)),
    })),
  };
}

// Returns the data that a panel shows, after its transformations and overrides.
export async function prepare(panel, scene, theme, replaceVariables = (text) => text) {
  const answers = scene.answers[panel.id] ?? {};
  if (panel.type === 'heatmap') return { cells: cells(panel, answers) };
  const fieldConfig = steps(panel.fieldConfig);
  // This is the default for Grafana's graphs.
  if (['timeseries', 'trend'].includes(panel.type)) fieldConfig.defaults.color = { mode: 'palette-classic' };
  const raw = frames(panel, answers, scene.step);
  const data = await firstValueFrom(transformDataFrame(panel.transformations ?? [], raw, { interpolate: replaceVariables }));
  const series = applyFieldOverrides({ data, fieldConfig, replaceVariables, theme, timeZone: 'utc', fieldConfigRegistry: options(fieldConfig) });
  return { series, fieldConfig, replaceVariables };
}

export const empty = ({ type }, { series, cells }) => {
  if (cells) return cells.length === 0;
  if (type === 'table') return !series.some((f) => f.length > 0);
  return !series.some((f) => f.fields.some((g) => (g.type === FieldType.number || g.name === 'Value') && g.values.some((v) => v != null)));
};

export function Content({ panel, scene, theme, data, width, height, onPlot }) {
  if (panel.type === 'stat') return <Stat {...{ panel, theme, data, width, height }} />;
  if (empty(panel, data)) return <div className="nothing">{panel.fieldConfig.defaults.noValue ?? 'No data'}</div>;
  switch (panel.type) {
    case 'timeseries': return <Graph {...{ panel, scene, theme, data, width, height, onPlot }} />;
    case 'trend': return <Graph {...{ panel, scene, theme, data, width, height, onPlot, x: panel.options.xField }} />;
    case 'table': return <Table data={data.series[0]} width={width} height={height} initialSortBy={panel.options.sortBy} columnMinWidth={data.fieldConfig.defaults.custom?.minWidth} />;
    case 'heatmap': return <Heatmap {...{ panel, scene, theme, data, width, height }} />;
    default: throw new Error(`no panel of type ${panel.type} is drawn`);
  }
}

function Stat({ panel, theme, data, width, height }) {
  const { reduceOptions, colorMode, graphMode, justifyMode, textMode, wideLayout } = panel.options;
  const values = getFieldDisplayValues({ fieldConfig: data.fieldConfig, reduceOptions, replaceVariables: data.replaceVariables, theme, data: data.series, timeZone: 'utc' });
  return values.map(({ display }, i) => (
    <BigValue key={i} value={display} width={width / values.length} height={height} count={values.length} {...{ theme, colorMode, graphMode, justifyMode, textMode, wideLayout }} />
  ));
}

// Draws the annotations as Grafana does: a dashed line with a triangle below it. Their text appears only on hover.
function drawMarks(u, scene, theme) {
  const bottom = u.bbox.top + u.bbox.height;
  u.ctx.save();
  u.ctx.setLineDash([5, 5]);
  u.ctx.lineWidth = 2;
  for (const { name, iconColor } of scene.dashboard.annotations.list) {
    u.ctx.strokeStyle = u.ctx.fillStyle = theme.visualization.getColorByName(iconColor);
    for (const [at] of (scene.marks[name] ?? []).flatMap((mark) => mark.points)) {
      const x = u.valToPos(at, 'x', true);
      u.ctx.stroke(new Path2D(`M${x} ${u.bbox.top}V${bottom}`));
      u.ctx.fill(new Path2D(`M${x} ${bottom}l5 5h-10z`));
    }
  }
  u.ctx.restore();
}

function Graph({ panel, scene, theme, data, width, height, onPlot, x }) {
  const timeRange = { from: dateTime(scene.from), to: dateTime(scene.to), raw: { from: 'now-1h', to: 'now' } };
  const over = x && {
    fields: { x: fieldMatchers.get(FieldMatcherID.byName).get(x), y: fieldMatchers.get(FieldMatcherID.numeric).get({}) },
    // Return one frame, with the field for the x axis first.
    preparePlotFrame: ([frame]) => ({
      ...frame, fields: [...frame.fields].sort((a, b) => (b.name === x || b.config.displayName === x) - (a.name === x || a.config.displayName === x))
        .map((f) => ({ ...f, state: { ...f.state, origin: { frameIndex: 0, fieldIndex: frame.fields.indexOf(f) } } })),
    }),
  };
  return (
    <TimeSeries frames={data.series.filter((frame) => frame.fields.length > 0)} width={width} height={height} timeRange={timeRange} timeZone="utc" legend={panel.options.legend} {...over}>
      {(builder, frame) => {
        builder.addHook('draw', (u) => onPlot({ frame, scales: Object.fromEntries(Object.entries(u.scales).map(([k, s]) => [k, { min: s.min, max: s.max }])) }));
        if (!x) builder.addHook('draw', (u) => drawMarks(u, scene, theme));
        return null;
      }}
    </TimeSeries>
  );
}

function Heatmap({ panel, scene, theme, data, width, height }) {
  const unit = getValueFormat(panel.options.yAxis.unit);
  const low = Math.min(...data.cells.map((c) => c.low).filter((v) => v > 0)), high = Math.max(...data.cells.map((c) => c.high));
  const most = Math.max(...data.cells.map((c) => c.count));
  const builder = new UPlotConfigBuilder('utc');
  builder.setMode(2);
  builder.addScale({ scaleKey: 'x', isTime: true, orientation: 0, direction: 1, range: () => [scene.from, scene.to] });
  builder.addScale({ scaleKey: 'y', orientation: 1, direction: 1, distribution: 'log', log: 2, range: () => [low, high] });
  builder.addAxis({ scaleKey: 'x', isTime: true, placement: 'bottom', timeZone: 'utc', theme });
  builder.addAxis({ scaleKey: 'y', placement: 'left', theme, formatValue: (v) => formattedValueToString(unit(v)) });
  builder.addSeries({ scaleKey: 'y', theme, facets: [{ scale: 'x', auto: false }, { scale: 'y', auto: false }], pathBuilder: () => null, pointsBuilder: () => false });
  builder.addHook('draw', (u) => {
    // Clip to the plot, because the first column ends where the time range begins.
    u.ctx.save();
    u.ctx.beginPath();
    u.ctx.rect(u.bbox.left, u.bbox.top, u.bbox.width, u.bbox.height);
    u.ctx.clip();
    const cell = u.valToPos(scene.from + scene.step, 'x', true) - u.valToPos(scene.from, 'x', true);
    for (const c of data.cells) {
      const top = u.valToPos(c.high, 'y', true), bottom = u.valToPos(Math.max(c.low, low), 'y', true);
      u.ctx.fillStyle = `rgba(250, 100, 0, ${0.15 + 0.85 * Math.sqrt(c.count / most)})`;
      u.ctx.fillRect(u.valToPos(c.at, 'x', true) - cell, top, cell - 1, Math.max(1, bottom - top - 1));
    }
    u.ctx.restore();
  });
  return (
    <VizLayout width={width} height={height}>
      {(w, h) => <UPlotChart config={builder} data={[null, [[scene.from, scene.to], [low, high]]]} width={w} height={h} />}
    </VizLayout>
  );
}
