import type { LogForwardRecord } from '../../../../protocol/schemas/inspection/log-forward.ts';

type Scope = Pick<LogForwardRecord, 'stack' | 'app'>;

/** Returns the apps that a log forward covers: one app, those of one stack, or all. */
export const forwardScopeOf = ({ stack, app }: Scope): Scope => ({ ...(stack && { stack }), ...(app && { app }) });

/** Checks whether a log forward covers an app. */
export const isInScope = (scope: Scope, { stack, app }: Required<Scope>): boolean =>
  (scope.stack ?? stack) === stack && (scope.app ?? app) === app;
