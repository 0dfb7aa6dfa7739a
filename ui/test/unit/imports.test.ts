import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { ESLint } from "eslint";
import ts from "typescript";
import tseslint from "typescript-eslint";

// A folder may import only from folders that come earlier in this list.
const layers = ["base", "words", "text", "search", "node", "fleet", "standing", "state", "view", "main.tsx"];

const src = join(process.env.OKLOG_UI!, "src");
const files = readdirSync(src, { recursive: true, encoding: "utf8" }).filter((f) => /\.tsx?$/.test(f));
const imports = new Map(files.map((file) => [file, importsIn(file, readFileSync(join(src, file), "utf8"))]));
const importsOf = (file: string) => imports.get(file) ?? []; // Style sheets import nothing.

// Uses TypeScript's parser to find the relative imports of every form.
function importsIn(file: string, source: string): string[] {
  const found: string[] = [];
  const visit = (node: ts.Node) => {
    const parent = ts.isStringLiteralLike(node) && node.text.startsWith(".") && node.parent;
    const isImport = parent && (ts.isImportDeclaration(parent) || ts.isExportDeclaration(parent) || ts.isImportTypeNode(parent.parent));
    const isCall = parent && ts.isCallExpression(parent) && parent.expression.kind === ts.SyntaxKind.ImportKeyword;
    if (isImport || isCall) found.push(join(dirname(file), node.text));
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true));
  return found;
}

const planted = [
  'import { step } from "../view/arrows.ts";',
  "import type { step } from '../view/arrows.ts'",
  'import "../view/arrows.ts";',
  'export { step } from "../view/arrows.ts";',
  'export * from "../view/arrows.ts";',
  'export * as arrows from "../view/arrows.ts";',
  'await import("../view/arrows.ts");',
  "await import(`../view/arrows.ts`);",
  'type Arrows = typeof import("../view/arrows.ts");',
];

test("imports: the checks of layers and cycles see every form of import", () => {
  for (const source of planted) assert.deepEqual(importsIn("state/page.ts", source), ["view/arrows.ts"], source);
});

test("imports: ESLint rejects every form of import from src/view in src/state", async () => {
  // The rule needs no type information, which would take many seconds to compute.
  const eslint = new ESLint({ cwd: process.env.OKLOG_UI, overrideConfig: tseslint.configs.disableTypeChecked });
  const errors = async (filePath: string, source: string) => {
    const [result] = await eslint.lintText(source, { filePath });
    return result!.messages.filter((m) => m.ruleId === "layers/no-view-imports" && m.severity === 2).length;
  };
  for (const source of planted) assert.equal(await errors("src/state/page.ts", source), 1, source);
  assert.equal(await errors("src/state/page.ts", 'import "./view.ts"; import "../search/view.ts";'), 0);
  assert.equal(await errors("src/main.tsx", 'import "./view/app.tsx";'), 0);
});

test("imports: ESLint lets only src/state/navigation.ts use the history", async () => {
  const eslint = new ESLint({ cwd: process.env.OKLOG_UI, overrideConfig: tseslint.configs.disableTypeChecked });
  for (const source of ["history.back();", "window.history.back();"]) {
    const errors = async (filePath: string) => (await eslint.lintText(source, { filePath }))[0]!.errorCount;
    assert.deepEqual([await errors("src/view/app.tsx"), await errors("src/state/navigation.ts")], [1, 0], source);
  }
});

test("imports: each folder imports only from lower layers", () => {
  const layer = (file: string) => layers.indexOf(file.split("/")[0]!);
  for (const file of files) {
    assert.ok(layer(file) >= 0, `add the folder of ${file} to the layers`);
    assert.deepEqual(importsOf(file).filter((other) => layer(other) > layer(file)), [], file);
  }
});

test("imports: there are no import cycles, even among types", () => {
  const done = new Set<string>();
  const visit = (file: string, path: string[]) => {
    assert.ok(!path.includes(file), [...path, file].join(" > "));
    if (!done.has(file)) for (const other of importsOf(file)) visit(other, [...path, file]);
    done.add(file);
  };
  for (const file of files) visit(file, []);
});
