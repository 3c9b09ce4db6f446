export const machinePools = {
  'machine-pools.created': '已创建机器 {name}',
  'machine-pools.deleted': '已删除机器 {name}',
  'machine-pools.min-above-max': '最小值 {min} 大于最大值 {max}。',
  'machine-pools.own-label': '标签“pool”由 Shoal 设为机器池的名称。请使用其他标签。',
  'machine-pools.driver-in-use': '机器池 {pool} 仍有机器，不能更换驱动。请创建另一个机器池。',
  'machine-pools.variable-refused':
    '不允许使用变量 {name}。此驱动的变量名以 {prefix} 开头，且不以 _FILE、_PATH、_PAGER 或 _CONFIG 结尾。',
  'machine-pools.would-lose':
    '使用这些设置和凭据时，云服务商未列出机器 {name}。如需使用其他账号或区域，请创建另一个机器池。',
  'machine-pools.on-host': '在 {host} 上：{reason}',
  'machine-pools.problem': '机器池 {pool}：{reason}',
  'machine-pools.driver-missing':
    '没有驱动“{driver}”。请使用 {shipped} 之一，或把你的驱动放到每个成员的 {directory} 中。',
  'machine-pools.driver-unsafe': '未运行驱动 {path}。它及其目录必须属于 root，且只有 root 可写。',
  'machine-pools.driver-failed': '驱动 {driver} 执行 {action} 失败：{reason}',
  'machine-pools.driver-output': '其输出不是预期的 JSON',
  'machine-pools.no-majority': '多数成员不可达时，机器池不会执行任何操作。',
  'machine-pools.waiting': '正在等待机器池 {pools} 的机器',
  'machine-pools.plan-waits': '{name} 在任何主机上都放不下，因此将等待机器池的新机器。',
  'machine-pools.would-not-fit': '机器池 {pool} 的新机器：{reason}',
  'machine-pools.at-max': '机器池 {pool}：这些副本所需的机器超过其上限 {max} 台',
  'machine-pools.unavailable': '机器池 {pool}：目前无法添加机器。网格管理员可用 `shoal host pool show {pool}` 查看原因',
  'machine-pools.took-nothing': '机器池 {pool}：其新机器没有接收任何副本。网格管理员应对比机器池与该机器的规格和标签',
  'machine-pools.not-joined':
    '机器 {name} 未在 {minutes} 分钟内加入，将被删除。请检查镜像是否运行 cloud-init，以及它能否访问各成员。',
  'machine-pools.vanished': '机器 {name} 在加入之前已被云服务商终止。',
  'machine-pools.unreachable': '机器 {name} 或其 Docker 引擎不可达。机器池会保留它。请修复它，或在云服务商处删除它。',
  'machine-pools.not-listed':
    '云服务商不再列出机器 {name}。如果它已不存在，请用 `shoal host rm {name} --force` 移除其主机，其卷中的全部数据将丢失。',
  'machine-pools.removed-by-force':
    '{name} 的主机已被移除，但该机器可能仍有数据，因此机器池会保留它。请在云服务商处删除它。',
  'machine-pools.unknown':
    '这些机器带有机器池的标签，但机器池没有它们的记录：{ids}。它们计入上限。请在云服务商处删除它们，或移除标签。',
  'machine-pools.over-max':
    '机器池有 {count} 台机器，上限为 {max} 台。每台机器或已被封锁，或有卷或任务，或运行着无处可去的副本。',
  'machine-pools.kept-volume': '卷 {volume} 的副本',
  'machine-pools.kept-directory': '堆栈 {stack} 的目录 {path}',
  'machine-pools.kept-job': '任务 {app} 的一次运行',
  'machine-pools.kept-build': '{stack} 的一次构建',
  'machine-pools.price-set': '{host} 的价格已更改',
};
