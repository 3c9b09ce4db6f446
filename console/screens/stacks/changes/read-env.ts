import type { VariableScope } from '../../../../protocol/compose/loader/interpolate.ts';
import { LoadError } from '../../../../protocol/compose/loader/load-error.ts';
import { parseEnv, statementsOf } from '../../../../protocol/compose/loader/parse-env.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';

/** Why a line cannot be read: its syntax, or a reference to a variable whose value is not known. */
export type EnvProblem = { readonly line: number } & ({ readonly reason: Message } | { readonly unknown: string });

/**
 * Reads the text of a `.env` file with the parser of the Compose loader. The last of several entries with one name wins.
 * A reference to an unknown variable is a problem, because it is often a `$` in a password.
 *
 * @param known the variables that exist. The value is undefined if the console has not loaded it
 */
export function readEnv(text: string, known: ReadonlyMap<string, string | undefined> = new Map()) {
  const values = new Map<string, string>();
  const duplicates = new Set<string>();
  const problems: EnvProblem[] = [];
  let [line, spent] = [1, 0];
  let unknown: string[] = [];
  const scope: VariableScope = {
    variables: { get: (name) => values.get(name) ?? known.get(name) },
    context: {
      unsetVariables: { has: () => false, add: (name) => unknown.push(name) },
      report: (_level, _at, { params }) => unknown.push(String(params?.name)),
      lookUp: (variables, name) => {
        const value = variables.get(name);
        // A default such as `${NAME:-x}` must not hide a stored value.
        if (value === undefined && known.has(name)) unknown.push(name);
        return value;
      },
      spend: (_kind, amount, at) => {
        spent += amount;
        if (spent > limits.fileBytes) throw new LoadError(at, msg('loader.too-large'));
      },
    },
  };
  for (const statement of statementsOf(text.replaceAll('\r\n', '\n'))) {
    const lines = statement.text.split('\n');
    unknown = [];
    try {
      const [entry] = parseEnv(lines, { file: '.env', values: new Map() }, scope);
      // A name without `=` takes its value from the environment, which a browser does not have.
      if (entry === undefined && statement.name !== '') problems.push({ line, reason: msg('loader.invalid-env-line') });
      else if (unknown[0] !== undefined) problems.push({ line, unknown: unknown[0] });
      else if (entry !== undefined) {
        if (values.has(entry.at.key)) duplicates.add(entry.at.key);
        values.set(entry.at.key, String(entry.value));
      }
    } catch (error) {
      if (!(error instanceof LoadError)) throw error;
      problems.push({ line, reason: error.reason });
    }
    line += lines.length;
  }
  return { values, duplicates: [...duplicates], problems };
}
