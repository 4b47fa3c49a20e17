// Lays out a dashboard as Grafana does, and draws it with Grafana's components from recorded query
// results. window.draw(scene, { mode, width, expand }) shows a dashboard and resolves to its
// faults.
import { ThemeContext, createTheme } from '@grafana/data';
import { GlobalStyles, PanelChrome } from '@grafana/ui';
import { createRoot } from 'react-dom/client';
import { faults } from './faults.js';
import { Content, prepare } from './panels.jsx';
import './main.css';
import './tab.js';

const cell = 30, gap = 8; // Grafana's grid sizes, in pixels

// Groups the panels by row. A panel's position is relative to the top of its row.
function rows(dashboard, expand) {
  const out = [];
  for (const panel of dashboard.panels) {
    if (panel.type === 'row') {
      out.push({ ...panel, open: !panel.collapsed || expand, panels: [...panel.panels] });
    } else {
      if (out.length === 0) out.push({ id: 0, open: true, panels: [] });
      out.at(-1).panels.push(panel);
    }
  }
  return out.map((row) => {
    const top = Math.min(...row.panels.map((p) => p.gridPos.y));
    return { ...row, top, height: Math.max(...row.panels.map((p) => p.gridPos.y + p.gridPos.h)) - top };
  });
}

function Variables({ scene }) {
  const all = scene.dashboard.templating.list.filter((v) => v.hide !== 2);
  return (
    <div className="variables">
      {all.map((v) => (
        <label key={v.name}>
          {v.label}
          <span>{v.type === 'datasource' ? 'Prometheus' : v.includeAll && [v.allValue, undefined].includes(scene.variables[v.name]) ? 'All' : scene.variables[v.name] || 'None'}</span>
        </label>
      ))}
      {scene.dashboard.annotations.list.map((a) => <label key={a.name}>{a.name}<span>{a.enable ? 'On' : 'Off'}</span></label>)}
      <nav>{scene.dashboard.links.map((link) => <span key={link.title}>{link.title}</span>)}</nav>
    </div>
  );
}

function Dashboard({ scene, theme, drawn, sections, width }) {
  const column = (width - 23 * gap) / 24;
  return (
    <main style={{ width }}>
      <h1>{scene.dashboard.title}</h1>
      <Variables scene={scene} />
      {sections.map((row) => (
        <section key={row.id}>
          {row.title && <h2 data-row={row.id}>{row.open ? '⌄' : '›'} {row.title}{!row.open && <small> ({row.panels.length} panels)</small>}</h2>}
          {row.open && (
            <div className="grid" style={{ height: row.height * (cell + gap) - gap }}>
              {row.panels.map((panel) => {
                const { x, y, w, h } = panel.gridPos;
                return (
                  <div key={panel.id} data-panel={panel.id} style={{ left: x * (column + gap), top: (y - row.top) * (cell + gap) }}>
                    <PanelChrome title={panel.title} description={panel.description} width={w * (column + gap) - gap} height={h * (cell + gap) - gap}>
                      {(width, height) => <Content {...{ panel, scene, theme, width, height }} data={drawn[panel.id].data} onPlot={(plot) => { drawn[panel.id].plot = plot; }} />}
                    </PanelChrome>
                  </div>
                );
              })}
            </div>
          )}
        </section>
      ))}
    </main>
  );
}

const frames = async (n) => {
  for (let i = 0; i < n; i++) await new Promise((done) => requestAnimationFrame(done));
};

let root;

window.draw = async (scene, { mode, width, expand }) => {
  const theme = createTheme({ colors: { mode } });
  const sections = rows(scene.dashboard, expand);
  const drawn = {};
  for (const panel of sections.flatMap((s) => s.panels)) drawn[panel.id] = { panel, data: await prepare(panel, scene, theme) };
  root?.unmount();
  let failed;
  root = createRoot(document.getElementById('root'), { onUncaughtError: (error) => { failed ??= error; } });
  document.body.style.background = theme.colors.background.canvas;
  document.body.style.color = theme.colors.text.primary;
  document.body.style.setProperty('--box', theme.colors.background.primary);
  document.body.style.setProperty('--line', theme.colors.border.medium);
  const show = (content) => root.render(<ThemeContext.Provider value={theme}><GlobalStyles />{content}</ThemeContext.Provider>);
  // Graphs measure their labels only once, so load the fonts first.
  show();
  await frames(2);
  await Promise.all(['400 12px Inter', '500 14px Inter'].map((font) => document.fonts.load(font)));
  show(<Dashboard {...{ scene, theme, drawn, sections, width }} />);
  // Graphs are drawn in two steps, and the second step needs their size.
  await frames(10);
  await new Promise((done) => setTimeout(done, 300));
  if (failed) throw failed;
  return faults(drawn, theme);
};
