// Bundles the page that draws panels. The argument is the output directory.
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';

const { overrides } = JSON.parse(readFileSync('package.json', 'utf8'));

// package.json replaces some packages with an empty one, because only unused parts of Grafana's
// libraries need them. The libraries call some of these packages while they load, so every import is a
// function that does nothing.
const nothing = `
  function nothing() { return nothing; }
  const get = (known, name) => (name in known || typeof name === 'symbol' || name === '__esModule' ? known[name] : nothing);
  module.exports = Object.setPrototypeOf(nothing, new Proxy(Function.prototype, { get }));`;

const left = {
  name: 'left-out',
  setup(b) {
    b.onResolve({ filter: /^[@a-z]/ }, ({ path }) => {
      const [scope, name] = path.split('/');
      const wanted = scope.startsWith('@') ? `${scope}/${name}` : scope;
      return wanted in overrides ? { path: wanted, namespace: 'left-out' } : undefined;
    });
    b.onLoad({ filter: /.*/, namespace: 'left-out' }, () => ({ contents: nothing }));
  },
};

// This CommonJS package has its default export in a property, which an import from an .mjs file
// does not unwrap.
const scrollbars = {
  name: 'scrollbars',
  setup(b) {
    b.onResolve({ filter: /^react-custom-scrollbars-2$/ }, ({ path, namespace }) =>
      namespace === 'scrollbars' ? undefined : { path, namespace: 'scrollbars' });
    b.onLoad({ filter: /.*/, namespace: 'scrollbars' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)}).default`, resolveDir: process.cwd(),
    }));
  },
};

await build({
  entryPoints: { panels: 'src/main.jsx' },
  outdir: process.argv[2],
  bundle: true,
  minify: true,
  jsx: 'automatic',
  define: { 'process.env.NODE_ENV': '"production"', global: 'window' },
  plugins: [left, scrollbars],
  logLevel: 'warning',
});
