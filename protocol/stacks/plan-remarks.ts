import type { StackPlan } from '../schemas/stacks/stack.ts';
import type { StackNotice } from '../schemas/stacks/stack-document.ts';

/** A notice is left out if the plan also has this more specific one, about the same route if it names one. */
const REPLACED_BY: Partial<Record<string, string>> = {
  'policy-settings.removed': 'overrides.access-loosened',
  'policies.bypassed': 'overrides.access-bypassed',
  'overrides.route-removed': 'stacks.protected-route-removed',
  'mapping.data-path': 'stacks.pinned',
};

/** Returns the notices and risks of a plan as users read them: each text once, and no notes on how unchanged services are mapped. */
export function planRemarks({ apps, notices, risks = [] }: StackPlan): StackNotice[] {
  const all: StackNotice[] = [...notices, ...risks.map((risk) => ({ ...risk, level: 'warning' as const }))];
  const topics = new Set(all.map(({ codedDetail }) => `${codedDetail?.code} ${codedDetail?.params.route}`));
  const unchanged = apps.flatMap(({ name, change }) => (change === 'unchanged' ? `services.${name}.` : []));
  const shown = all.filter(({ level, at, codedDetail }) => {
    const { code = '', params } = codedDetail ?? {};
    if (REPLACED_BY[code] && topics.has(`${REPLACED_BY[code]} ${params?.route}`)) return false;
    return !(level === 'note' && code.startsWith('mapping.') && unchanged.some((key) => `${at?.key}.`.startsWith(key)));
  });
  const groups = Map.groupBy(shown, (each) => (each.level === 'error' ? each : each.detail));
  return [...groups.values()].flatMap((same) => {
    const [first] = same;
    const key = [...new Set(same.flatMap(({ at }) => at?.key ?? []))].join(', ');
    return first?.at ? { ...first, at: { ...first.at, key } } : (first ?? []);
  });
}
