/** The severity of a status. Each tone has its own icon shape, so that colour is never the only cue. */
export type Tone = 'ok' | 'busy' | 'warn' | 'bad' | 'idle';
