// Finds the parts of drawn panels that are invisible or unreadable.
import { FieldType, getFieldDisplayName, getFieldSeriesColor } from '@grafana/data';
import { empty } from './panels.jsx';

// Returns the nearest ancestor within the panel that clips its content.
function frameOf(element, panel) {
  for (let e = element.parentElement; e && panel.contains(e); e = e.parentElement) {
    if (getComputedStyle(e).overflow !== 'visible') return e;
  }
  return panel;
}

const own = (e) => [...e.childNodes].filter((n) => n.nodeType === Node.TEXT_NODE).map((n) => n.textContent).join('').trim();

function* texts(panel) {
  const legend = new Set();
  for (const e of panel.querySelectorAll('*')) {
    const text = own(e);
    if (!text || e.closest('svg, style')) continue;
    const range = document.createRange();
    range.selectNodeContents(e);
    const box = range.getBoundingClientRect(), frame = frameOf(e, panel).getBoundingClientRect(), mine = e.getBoundingClientRect();
    if (box.width === 0 || mine.width <= 1) continue; // Elements that are 1 px wide are only for screen readers.
    const clips = getComputedStyle(e).overflow !== 'visible';
    const row = e.closest('[class*="LegendRow"], tr, [data-testid*="legend"]');
    if (box.top >= frame.bottom - 4 || box.bottom <= frame.top) {
      if (row && e.closest('table')) legend.add(row);
      continue; // A table can be scrolled.
    }
    if ((clips && e.scrollWidth > e.clientWidth + 1) || box.right > Math.min(frame.right, clips ? mine.right : Infinity) + 2) yield `cut: ${text}`;
  }
  if (legend.size > 0) yield `hidden: ${legend.size} rows of the legend`;
}

function* valueFaults(panel, data, plot, theme) {
  const fields = data.series.flatMap((frame) => frame.fields.map((field) => ({ field, name: getFieldDisplayName(field, frame, data.series) })))
    .filter(({ field }) => field.type === FieldType.number);
  for (const { field, name } of fields) {
    const most = Math.max(...field.values.filter((v) => v != null));
    if (field.config.unit === 'percentunit' && panel.type !== 'table' && most > 1.005) yield `unreadable: ${name} is ${Math.round(100 * most)} %`;
  }
  if (panel.type !== 'timeseries') return;
  if (fields.length > 20) yield `unreadable: ${fields.length} lines`;
  const colours = new Map();
  for (const { field, name } of fields) {
    const { color } = getFieldSeriesColor(field, theme);
    if (colours.has(color) && colours.get(color) !== name && fields.length <= 20) yield `unreadable: ${colours.get(color)} and ${name} have one colour`;
    colours.set(color, name);
  }
  const axis = Object.entries(plot?.scales ?? {}).find(([key]) => key !== 'x')?.[1];
  const values = fields.flatMap(({ field }) => field.values.filter((v) => v != null));
  const stacked = panel.fieldConfig.defaults.custom?.stacking;
  const most = Math.max(...values.map(Math.abs));
  if (axis && !stacked && most > 0 && most < 0.08 * Math.max(Math.abs(axis.max), Math.abs(axis.min))) yield `unreadable: values up to ${most.toPrecision(2)} on an axis up to ${axis.max}`;
}

export function faults(drawn, theme) {
  const out = [];
  for (const { panel, data, plot } of Object.values(drawn)) {
    const element = document.querySelector(`[data-panel="${panel.id}"]`);
    if (!element) continue; // The panel is in a collapsed row.
    const found = new Set(texts(element));
    if (empty(panel, data)) {
      out.push({ panel: panel.id, title: panel.title, fault: 'empty', explained: panel.fieldConfig.defaults.noValue });
    } else if (data.series) {
      for (const fault of valueFaults(panel, data, plot, theme)) found.add(fault);
    }
    for (const fault of found) out.push({ panel: panel.id, title: panel.title, fault });
  }
  return out;
}
