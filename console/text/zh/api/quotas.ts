import type { quotas as english } from '../../../../protocol/messages/quotas.ts';

export const quotas: Record<keyof typeof english, string> = {
  'quotas.team-not-found': '团队“{team}”不存在。',
  'quotas.memory-exceeded':
    '团队 {team} 将使用 {after} 内存，但配额为 {quota}（已用 {used}）。请减少容器数量或规格，或请网格管理员提高配额。',
  'quotas.cpu-exceeded':
    '团队 {team} 将使用 {after} 个 CPU 核心，但配额为 {quota}（已用 {used}）。请减少容器数量或规格，或请网格管理员提高配额。',
  'quotas.containers-exceeded':
    '团队 {team} 将运行 {after} 个容器，但配额为 {quota}（已用 {used}）。请减少容器数量，或请网格管理员提高配额。',
  'quotas.images-exceeded':
    '团队 {team} 将存储 {after} 镜像，但配额为 {quota}（已用 {used}）。请删除镜像，或请网格管理员提高配额。',
  'quotas.volumes-exceeded':
    '团队 {team} 将有 {after} 个卷，但配额为 {quota}（已用 {used}）。请删除卷，或请网格管理员提高配额。',
  'quotas.volume-storage-exceeded':
    '团队 {team} 将在卷中存储 {after}，但配额为 {quota}（已用 {used}）。请删除数据或卷，或请网格管理员提高配额。',
  'quotas.volume-storage-full':
    '团队 {team} 无法再添加卷：卷中已有 {used}，配额为 {quota}。请删除数据或卷，或请网格管理员提高配额。',
  'quotas.backups-exceeded':
    '团队 {team} 将存储至少 {after} 备份，但配额为 {quota}（已用 {used}）。请删除备份，或请网格管理员提高配额。',
  'quotas.builds-exceeded':
    '团队 {team} 将同时运行 {after} 个构建，但配额为 {quota}（已用 {used}）。请等待某个构建结束，或请网格管理员提高配额。',
  'quotas.no-builds': '团队 {team} 的构建配额为 0。请网格管理员提高配额。',
  'quotas.memory-limit-required': '团队 {team} 有内存配额，不能增加没有内存上限的容器。请先部署带上限的版本。',
  'quotas.cpu-limit-required': '团队 {team} 有 CPU 配额，不能增加没有 CPU 上限的容器。请先部署带上限的版本。',
  'quotas.event-set': '设置团队 {team} 的配额',
};
