// The page is served below /ui/ with a policy that allows nothing inline and no other host: every
// asset is a file of its own with a relative address, and its name holds a hash of its bytes.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { defineConfig, type Plugin, type Rolldown } from "vite";

// Writes NAME.gz and NAME.br beside each file, so that nodes never have to compress. Browsers accept Brotli
// only over TLS and from localhost.
const precompress: Plugin = {
  name: "precompress",
  writeBundle({ dir }, bundle) {
    for (const name of Object.keys(bundle)) {
      const path = join(dir!, name);
      const bytes = readFileSync(path);
      writeFileSync(`${path}.gz`, gzipSync(bytes, { level: 9, memLevel: 6 }));
      writeFileSync(`${path}.br`, brotliCompressSync(bytes));
    }
  },
};

// Vite wraps each import() in a helper that preloads the chunk's dependencies. The only one that it could preload
// is "plot", which the first search loads anyway, so the helper is not worth its size.
const withoutPreloading: Plugin = {
  name: "without-preloading",
  enforce: "pre",
  load: (id) => (id === "\0vite/preload-helper.js" ? "export const __vitePreload = (load) => load();" : null),
};

// uPlot passes navigator.language to Intl while it loads, which throws if the language is "C" or "en-US@posix". The web
// UI formats numbers in the same way in every language.
const fixedChartLocale: Plugin = {
  name: "fixed-chart-locale",
  transform: (code, id) => (id.endsWith("/uPlot.esm.js") ? code.replace("nav.language", '"en-US"') : null),
};

// Many small files compress worse than a few large ones. So what is not needed at once is in three: the bars, cards and
// line details, the translations of the nodes' sentences, and everything that opens on request.
function chunkOf(id: string, context: Rolldown.ChunkingContext): string {
  const users = new Set([id]); // and all that import it, directly or not
  for (const user of users) for (const next of context.getModuleInfo(user)!.importers) users.add(next);
  if ([...users].some((user) => context.getModuleInfo(user)!.isEntry)) return "index";
  if ([...users].some((user) => /\/view\/(bars\/plot|changes\/cards|list\/panel)\.tsx$/.test(user))) return "plot";
  return id.endsWith("/said_zh.ts") ? "said_zh" : "panels";
}

export default defineConfig({
  base: "./",
  plugins: [withoutPreloading, fixedChartLocale, precompress],
  build: {
    target: "es2022",
    minify: "terser",
    terserOptions: { ecma: 2020, compress: { passes: 3, inline: 1, comparisons: false } },
    cssCodeSplit: false, // one style sheet compresses better than two
    outDir: "dist",
    emptyOutDir: true,
    assetsInlineLimit: 0,
    modulePreload: false,
    reportCompressedSize: false,
    rolldownOptions: {
      output: {
        minify: true, // The first load is only within its size limit if both Rolldown and Terser minify it.
        codeSplitting: { includeDependenciesRecursively: false, groups: [{ name: chunkOf }] },
      },
    },
  },
  worker: { format: "es" },
});
