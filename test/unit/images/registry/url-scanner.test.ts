import { expect, it } from 'vitest';
import { UrlScanner } from '../../../../agent/images/registry/core/url-scanner.ts';

const foreign = '{"layers":[{"size":1},{"urls":["http://127.0.0.1/"]}]}';
const embedding = (text: string) => `{"manifests":[{"data":"${btoa(text)}"}]}`;

/** Scans a text whole and byte by byte. */
function scan(text: string): boolean[] {
  const bytes = Buffer.from(text);
  const split = bytes.reduce((scanner, byte) => scanner.push(Uint8Array.of(byte)), new UrlScanner());
  return [new UrlScanner().push(bytes).hasUrls, split.hasUrls];
}

it.each([
  ['a layer', foreign],
  ['a config', ' \n{"config":{"urls" : [null,"a"]}}'],
  ['an index entry', '{"manifests":[{"platform":{"os":"windows"},"urls":["a"]}]}'],
  ['another case', '{"Layers":[{"URLs":["a"]}]}'],
  ['a long s', '{"layerſ":[{"urlſ":["a"]}]}'],
  ['an escaped key', String.raw`{"\u006cayers":[{"url\u017F":["a"]}]}`],
  ['a repeated key', '{"config":{"urls":["a"]},"config":{}}'],
  ['a field after escapes', String.raw`{"a":"\"}\\","config":{"urls":["a"]}}`],
  ['embedded content', embedding(embedding(foreign))],
  ['embedded content with line breaks', embedding(foreign).replace('eyJ', String.raw`\u0065y\nJ`)],
  ['content embedded as numbers', `{"config":{"data":[${[...Buffer.from(foreign)]}]}}`],
])('finds URLs in %s', (_name, text) => {
  expect(scan(text)).toEqual([true, true]);
});

it.each([
  ['empty lists', '{"layers":[{"urls":[],"digest":"a"},{"urls":null},{"digest":"a"}]}'],
  ['annotations', '{"annotations":{"urls":"a"},"layers":[{"annotations":{"urls":"a"}}]}'],
  ['the labels of an image', JSON.stringify({ config: { Labels: { urls: foreign, data: '!' } } })],
  ['an attestation', `{"predicate":${foreign}}`],
  ['an embedded config', embedding('{"config":{"Cmd":["urls"]}}')],
  ['a tar archive', `{name\0\0${foreign.slice(1)}`],
])('accepts %s', (_name, text) => {
  expect(scan(text)).toEqual([false, false]);
});
