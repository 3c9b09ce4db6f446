import type { needs as english } from '../../../../protocol/messages/needs.ts';

export const needs: Record<keyof typeof english, string> = {
  'needs.approval-required':
    '这会让堆栈 {stack} 获得超出团队 {team} 权限的内容：{needs}。该团队的开发者将能借此运行自己的代码。如要为此堆栈批准，请在 --approve 或 approvedNeeds 中逐项写明。',
  'needs.field-ungranted': '{need}，但没有 {grant} 授权',
  'needs.field-foreign': '{need}，它不属于该团队',
  'needs.field-docker-network': '{need}，这是含有 Shoal 之外容器的 Docker 网络，团队的网络规则和允许列表在其中不生效',
  'needs.to-approve': '需要网格管理员批准团队 {team} 获得 {need}。',
  'needs.admins-only': '只有网格管理员可以批准需求。请去掉 --approve 或 approvedNeeds。',
  'needs.invalid-approval': 'approvedNeeds 必须是最多含 {max} 项需求的列表，例如 ["pid=host"]。',
  'needs.too-many': '堆栈 {stack} 最多可有 {max} 项批准。请撤销不再需要的批准：shoal team grant {team} NEED --revoke',
  'needs.foreign-image': '此团队不能使用镜像 {image}。请改用团队可以拉取的镜像，或请网格管理员运行此命令。',
  'needs.docker-network':
    '被接管的应用位于 Docker 网络 {name} 中，团队的网络规则在其中不生效。请让网格管理员运行此命令，或把其他容器移出该网络。',
  'needs.existing': '{what} 使用了 {need}。{reason}',
  'needs.fallback':
    '如果失败，{what} 会回到之前的版本，而该版本使用了 {need}。请等待其正在运行的操作结束后重试。{reason}',
  'needs.existing-in-bin': '{what} 使用了 {need}。如要在不含它的情况下恢复堆栈，请先运行“{command}”。{reason}',
};
