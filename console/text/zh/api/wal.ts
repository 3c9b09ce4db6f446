export const wal = {
  'wal.off-copy': '分叉和预览没有日志归档。',
  'wal.off-version': '日志归档需要 PostgreSQL 13 或更高版本，这些版本才能限制磁盘上等待归档的日志量。',
  'wal.off-backups': '日志未归档，因为定时备份已关闭或不包含此数据库。',
  'wal.bad-response': '服务器返回了意外的响应，而不是预写日志。',
  'wal.clock-off': '服务器的时钟偏差超过一天。请校正其主机的时间。',
  'wal.no-response': '服务器未在 {seconds} 秒内发送预写日志。',
  'wal.behind': '服务器写入日志的速度快于归档速度。',
  'wal.failing-log': '{database} 的最新提交尚未归档，主机丢失时将一并丢失',
  'wal.failing-upload': '{database} 的最新提交未能到达备份目标',
  'wal.failing-base': '{database} 的日志归档缺少基础备份',
  'wal.base-standby': '该服务器是备库。请用 `SELECT pg_promote()` 将其提升。',
  'wal.base-wal-level': '该服务器设置了 wal_level=minimal。请将其设为 replica。',
  'wal.base-slots': '该服务器没有空闲的复制槽。请调高 max_replication_slots。',
  'wal.base-layout': '请将数据目录和所有表空间放在数据库的卷中，并将 pg_wal 放在数据目录中。',
  'wal.base-other-volume': '该服务器还可以写入 {volume}。请以只读方式挂载该卷，或不备份该卷。',
  'wal.base-not-ready': '该服务器不健康。',
  'wal.base-log-lost': '该服务器已删除备份所需的日志。',
  'wal.base-cut-short':
    'PostgreSQL 的热备份被中断。如果服务器没有重启，请检查其可用磁盘空间和 max_slot_wal_keep_size。{reason}',
  'wal.gap': '{database} 的日志归档在 {at} 之前有缺口，因为服务器删除了未及时归档的日志',
  'wal.event-trimmed': '为不超出默认备份的磁盘预算，{database} 的日志归档现从 {at} 开始',
  'wal.out-of-range':
    '{database} 的日志归档不包含 {at}。现有范围：{ranges}。请选择其中的时间，或从 "shoal backup ls {stack}" 中选择备份。',
  'wal.no-log': '{database} 没有该时间的日志归档，因此将得到 {at} 的备份数据。',
  'wal.other-version':
    '{database} 在备份与该时间之间经过升级或导入。请用 "shoal restore {stack} --only {name} --at {at}" 单独恢复它。',
  'wal.replays': '{database} 将从日志归档得到截至 {at} 的所有提交。',
  'wal.later-commits': '{stack}/{name} 的日志归档至少截至 {at}。此次恢复不包含备份之后的提交。',
  'wal.lost-commits':
    '此次恢复会丢失 {stack}/{name} 在备份之后的提交，而其日志归档中保存着截至 {at} 的提交。如需保留，请运行：shoal restore {stack} --only {name} --at latest',
  'wal.incomplete': '{database} 的日志归档缺少一部分。请选择其他时间，或按 ID 恢复备份。',
  'wal.replay-failed': 'PostgreSQL 无法重放 {database} 的日志：{reason}',
  'wal.note-newer':
    '{database} 在此备份之后被创建、恢复或替换。要得到较新的数据，请运行 "shoal restore {stack} --only {name} --at {at}"。',
};
