// Paths are relative to the root of the repository.
import js from '@eslint/js';
import typescript from 'typescript-eslint';

const client = 'api/sdk/ts';

// A folder of the client may import only those of later entries, and no file directly in src. importlinter.ini has the
// same order for Python.
const layers = [['tasks'], ['supervisor', 'sql'], ['worker'], ['operations'], ['embedding'], ['core'], ['gen']];

function restrictImports(files, regex, message) {
  return { files: files.map((path) => `${client}/src/${path}`), rules: { 'no-restricted-imports': ['error', { patterns: [{ regex, message }] }] } };
}

export default [
  { ignores: ['**/{build,dist,generated,.next,.venv}/', '**/*.min.js', `${client}/integration/{example,manual}-*`] },
  { ignores: [`${client}/{src/gen/,src/index.ts,errors.mjs,test/smoke.test.mjs}`] },
  js.configs.recommended,
  ...typescript.configs.recommended,
  { languageOptions: { globals: { console: 'readonly', process: 'readonly' }, parserOptions: { tsconfigRootDir: process.cwd() } } },
  // The rules that need types apply to the folders whose dependencies the script installs.
  ...typescript.config({
    files: [`${client}/{src,scenarios}/**/*.ts`, 'api/console/**/*.{js,ts}', 'cmd/peers/**/*.ts'],
    extends: [typescript.configs.recommendedTypeCheckedOnly],
    languageOptions: { parserOptions: { projectService: true } },
    rules: { 'no-undef': 'off' }, // tsc checks this
  }),
  restrictImports(['!(testing)/**/*.ts'], '^\\.\\./', 'Add this folder to layers in .tools/lint/eslint.config.mjs.'),
  restrictImports(['!(testing).ts'], '^\\./testing', 'Only tests may import the test helpers.'),
  ...layers.map((folders, i) => {
    const lower = layers.slice(i + 1).flat();
    return restrictImports(folders.map((name) => `${name}/**/*.ts`), `^\\.\\./(?!(${lower.join('|')})/)`, `This folder may import only ${lower.join(', ')}.`);
  }),
];
