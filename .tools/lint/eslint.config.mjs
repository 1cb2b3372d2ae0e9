import js from '@eslint/js';
import typescript from 'typescript-eslint';

export default [
  { ignores: ['src/gen', 'src/index.ts'] },
  js.configs.recommended,
  ...typescript.configs.recommendedTypeChecked,
  { languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: process.cwd() } } },
  { files: ['client.mjs'], ...typescript.configs.disableTypeChecked }, // kafkajs is installed only by make test-kafka
];
