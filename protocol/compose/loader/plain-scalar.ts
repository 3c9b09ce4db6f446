import type { Node } from './tree.ts';

/** Types an unquoted YAML value as Docker Compose does: by YAML 1.2, but with the integers of YAML 1.1, such as `0440` and `1_000`. */
export function plainScalar(source: string): Pick<Node, 'value' | 'text'> {
  if (/^(~|null|Null|NULL|)$/.test(source)) return { value: null };
  if (/^(true|True|TRUE|false|False|FALSE)$/.test(source)) return { value: /^t/i.test(source) };
  if (!/^[-+.\d].{0,127}$/.test(source)) return { value: source };
  const digits = source.replaceAll('_', '');
  const [, sign, magnitude] = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i.exec(digits) ?? [];
  if (magnitude !== undefined) {
    const integer = BigInt(magnitude.replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
    if (integer < 2n ** 64n && integer >= -(2n ** 63n)) return { value: Number(integer), text: String(integer) };
  }
  const value = Number(digits);
  if (!/^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(digits) || !Number.isFinite(value)) return { value: source };
  const hasExponent = value !== 0 && (Math.abs(value) >= 1e6 || Math.abs(value) < 1e-4);
  return hasExponent ? { value, text: value.toExponential().replace(/(?<=e[-+])(?=\d$)/, '0') } : { value };
}
