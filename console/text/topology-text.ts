import { fill } from './messages.ts';
import { language } from './text.ts';

const en = {
  graph: 'Graph of apps',
  help: 'Drag to move, Ctrl + scroll to zoom. Click a cluster to add a container.',
  none: 'Each app appears here with its routes, clusters, versions and containers.',
  zoomIn: 'Zoom in',
  zoomOut: 'Zoom out',
  actualSize: 'Reset zoom',
  fit: 'Fit',
  dependency: 'depends on',
  dependsOn: 'Depends on {apps}',
  traffic: '{percent}% of traffic',
  dismiss: 'Dismiss',
  highlight: 'Highlight an app',
};

const zh: typeof en = {
  graph: '应用关系图',
  help: '拖动可平移，Ctrl + 滚轮可缩放。点击集群可添加容器。',
  none: '每个应用及其路由、集群、版本和容器都会显示在这里。',
  zoomIn: '放大',
  zoomOut: '缩小',
  actualSize: '重置缩放',
  fit: '适应窗口',
  dependency: '依赖',
  dependsOn: '依赖 {apps}',
  traffic: '{percent}% 流量',
  dismiss: '关闭',
  highlight: '高亮应用',
};

/** Works like `t`, for the messages of the topology screen. */
export const topologyText = (key: keyof typeof en, values: Readonly<Record<string, string | number>> = {}): string =>
  fill({ en, zh }[language.value][key], values);
