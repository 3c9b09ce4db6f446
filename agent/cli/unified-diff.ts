/** Re-exports `diff` for dynamic imports. See `yaml.ts` for the reason. */
export { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
