import type { Host } from './schemas/host.ts';

/** Returns why a host is unhealthy although its agent is alive, as English sentences that name it. */
export function hostProblems({ name, networkProblem, isCutOff, proxyProblem }: Host): string[] {
  const effect = isCutOff ? ', so it takes no new replicas' : '';
  return [
    ...(networkProblem ? [`the network of ${name} has a problem${effect}: ${networkProblem.detail}`] : []),
    ...(proxyProblem ? [`the proxy on ${name} is out of date: ${proxyProblem.detail}`] : []),
  ];
}
