import type { releases as english } from '../../../../protocol/messages/releases.ts';

export const releases: Record<keyof typeof english, string> = {
  'releases.not-found': '未找到发行版 {release}。请用 shoal mesh release add 上传。',
  'releases.wrong-checksum': '归档与其校验和不符。请重新下载或构建发行版。',
  'releases.invalid-archive': '该文件不是代理归档：缺少有效的 release.json。',
  'releases.too-large': '归档超过 {maxBytes} 字节。',
  'releases.offline':
    '以下主机无响应：{hosts}。请启动它们，或使用 shoal mesh upgrade --skip-offline，待其恢复后再次升级。',
  'releases.not-installed': '以下主机不是通过 install.sh 安装的，无法自行升级：{hosts}。请在其上运行 install.sh。',
  'releases.no-platform': '发行版缺少 {host} 所需的 {platform} 归档。请添加该归档。',
  'releases.lacks-features':
    '发行版缺少 {host} 已有的特性：{features}。使用这些特性的应用将不再受管理。如仍要继续，请使用 shoal mesh upgrade --force。',
  'releases.in-progress':
    '到 {release} 的升级尚未结束。请等待，或使用 shoal op resume mesh-upgrade 或 shoal op cancel mesh-upgrade。',
  'releases.not-running': '操作 {id} 不是正在进行的网格升级。',
  'releases.paused-by': '升级已由 {actor} 暂停。',
  'releases.host-failed': '{host} 升级失败，升级已暂停：{reason}',
  'releases.rolled-back': '{detail}。该主机运行的是旧发行版。请查看其上的 /var/lib/shoal/upgrade/log。',
  'releases.timed-out': '未能按时完成。请检查其 shoal 和 shoal-upgrade 服务。',
  'releases.unreachable': '主机无响应。请启动它，或将其移出网格。',
  'releases.worker-behind': '工作主机 {host} 仍在运行旧版本：{reason}',
  'releases.worker-late': '它未在 {minutes} 分钟内完成。它会自行继续；请用 shoal host ls 查看。',
  'releases.cancelled': '已升级的主机保留新发行版。',
  'releases.unverified':
    '{release} 的 {platform} 归档未经固定的密钥签名。请连同 SHA256SUMS.minisig 一起上传，或使用 shoal mesh upgrade --allow-unverified 确认。',
  'releases.other-signer':
    '该发行版的签名密钥与固定的密钥不同。如果发布者更换了密钥，请使用 shoal setting set release-key 固定新密钥。',
  'releases.invalid-signature': 'SHA256SUMS 与其签名不符，发行版已损坏或被篡改。请重新下载。',
  'releases.nothing-signed': 'SHA256SUMS 中没有已上传的归档。请先上传归档。',
  'releases.no-key': '此网格未固定发行密钥，无法验证发行版的来源。请使用 shoal setting set release-key 固定密钥。',
  'releases.downgrade':
    '版本 {version} 低于 {host} 正在运行的 {installed}，可能缺少安全修复。如需继续，请使用 shoal mesh upgrade --allow-downgrade。',
  'releases.event-verified': '已使用密钥 {key} 验证发行版',
  'releases.event-started-unverified': '已开始将网格升级到 {release}，该发行版未经固定的密钥签名',
  'releases.event-added': '已上传发行版 {release}（{platform}）',
  'releases.event-started': '已开始将网格升级到 {release}',
  'releases.event-pause': '网格升级已暂停',
  'releases.event-resume': '网格升级已继续',
  'releases.skip-offline': '已离线',
  'releases.skip-current': '已在运行该发行版',
  'releases.skip-removed': '已被移除',
  'releases.skip-behind': '未升级，请查看 shoal event ls',
};
