import type picocolors from 'picocolors';

type Colors = ReturnType<typeof picocolors.createColors>;

/** Colors, named by meaning. A color only reinforces the text and never carries information alone. */
export type Tone = 'good' | 'busy' | 'bad' | 'dim' | 'strong' | 'plain' | Hue;

/** Colors without a meaning, used to distinguish similar items such as the containers in a log. */
type Hue = 'cyan' | 'magenta' | 'blue' | 'yellow' | 'green';
export const hues: readonly Hue[] = ['cyan', 'magenta', 'yellow', 'blue', 'green'];

export type Paint = (tone: Tone, text: string) => string;

export function paintWith(colors: Colors): Paint {
  return (tone, text) => {
    switch (tone) {
      case 'good':
        return colors.green(text);
      case 'busy':
        return colors.yellow(text);
      case 'bad':
        return colors.red(text);
      case 'dim':
        return colors.dim(text);
      case 'strong':
        return colors.bold(text);
      case 'plain':
        return text;
      default:
        return colors[tone](text);
    }
  };
}

const TONES: Readonly<Record<string, Tone>> = {
  alive: 'good',
  running: 'good',
  healthy: 'good',
  succeeded: 'good',
  ready: 'good',
  done: 'good',
  queued: 'busy',
  suspect: 'busy',
  pulling: 'busy',
  creating: 'busy',
  starting: 'busy',
  created: 'busy',
  started: 'busy',
  reserved: 'busy',
  backoff: 'busy',
  paused: 'busy',
  stopping: 'busy',
  cordoned: 'busy',
  draining: 'busy',
  drained: 'busy',
  replacing: 'busy',
  removing: 'busy',
  busy: 'busy',
  deploying: 'busy',
  degraded: 'busy',
  copying: 'busy',
  finalizing: 'busy',
  missing: 'bad',
  moved: 'good',
  serving: 'good',
  'half-open': 'busy',
  open: 'bad',
  conflict: 'bad',
  blocked: 'bad',
  'shutting down': 'busy',
  unknown: 'busy',
  down: 'bad',
  dead: 'bad',
  failed: 'bad',
  'timed-out': 'bad',
  unhealthy: 'bad',
  unreachable: 'bad',
  evicted: 'bad',
  lost: 'bad',
  expired: 'bad',
  stopped: 'dim',
  sleeping: 'dim',
  scheduled: 'dim',
  removed: 'dim',
  left: 'dim',
  superseded: 'dim',
  cancelled: 'dim',
};

/** Returns the color for a state name. */
export const toneOf = (state: string): Tone => TONES[state] ?? 'plain';
