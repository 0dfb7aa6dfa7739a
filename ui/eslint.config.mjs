// The linter's rules for the page and its tests:
//
//   npm --prefix ui run lint                      all of it
//   npm --prefix ui run lint src/x.ts             these files
import js from "@eslint/js";
import { defineConfig, globalIgnores } from "eslint/config";
import tseslint from "typescript-eslint";

const testRunner = { from: "package", package: "node:test", name: ["test", "describe", "it"] };
const useNavigation = "Only src/state/navigation.ts may use the history. Call one of its functions instead.";

// Forbids every way to refer to a file in src/view. The built-in no-restricted-imports rule overlooks import() calls
// and import() types.
const noViewImports = {
  meta: { messages: { view: "Only src/view and src/main.tsx may import src/view. Move the shared code to a lower layer." } },
  create: (context) => ({
    ":matches(ImportDeclaration, ImportExpression, TSImportType, ExportAllDeclaration, ExportNamedDeclaration[source])"(node) {
      if (/\/view[/"'`]/.test(context.sourceCode.getText(node.source))) context.report({ node, messageId: "view" });
    },
  }),
};

export default defineConfig(
  globalIgnores(["dist/", "node_modules/"]),
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  {
    files: ["**/*.{ts,tsx}"],
    extends: [js.configs.recommended, tseslint.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { projectService: true } },
    rules: {
      eqeqeq: "error",
      "no-control-regex": "off", // logs hold them
      // node:test waits for its tests by itself.
      "@typescript-eslint/no-floating-promises": [
        "error",
        { allowForKnownSafeCalls: [testRunner] },
      ],
      "@typescript-eslint/require-await": "off", // what stands for an async function may be quick
      "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_" }],
      "@typescript-eslint/switch-exhaustiveness-check": "error",
      "max-lines-per-function": ["error", { max: 70 }],
      "no-restricted-syntax": [
        "error",
        {
          selector: "ObjectExpression > SpreadElement > ObjectExpression",
          message: "Write these members directly: TypeScript does not report unknown ones in a spread.",
        },
        {
          selector: "CallExpression[callee.name='useEffect'] CallExpression[callee.property.name='focus']",
          message: "Move the focus in useLayoutEffect. useEffect runs after the paint, when the user may already be typing elsewhere.",
        },
      ],
    },
  },
  {
    files: ["src/view/**"],
    rules: {
      "@typescript-eslint/no-restricted-imports": [
        "error",
        {
          patterns: [
            {
              regex: "/node/(answer|ask|documents|fields|login|progress)\\.ts$",
              allowTypeImports: true,
              allowImportNames: ["missingAccess"],
              message: "Components send no requests: go through src/state, for example state/loaded.ts.",
            },
          ],
        },
      ],
    },
  },
  {
    files: ["src/**/*.{ts,tsx}"],
    ignores: ["src/view/**", "src/main.tsx"],
    plugins: { layers: { rules: { "no-view-imports": noViewImports } } },
    rules: { "layers/no-view-imports": "error" },
  },
  {
    files: ["src/**/*.{ts,tsx}"],
    ignores: ["src/state/navigation.ts"],
    rules: {
      "no-restricted-globals": ["error", { name: "history", message: useNavigation }],
      "no-restricted-properties": ["error", ...["window", "globalThis", "self"].map((object) => ({ object, property: "history", message: useNavigation }))],
    },
  },
  {
    files: ["**/*.mjs"],
    extends: [js.configs.recommended],
    languageOptions: { globals: { console: "readonly", process: "readonly" } },
    rules: { eqeqeq: "error" },
  },
);
