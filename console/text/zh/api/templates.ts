import type { templates as english } from '../../../../protocol/messages/templates.ts';

export const templates: Record<keyof typeof english, string> = {
  'templates.not-found': '未找到模板 {id}；可用 shoal stack template ls 列出模板',
  'templates.is-database': '未找到模板 {id}；可用 shoal db create STACK/NAME --engine {engine} 创建数据库',
  'templates.invalid': '无法使用模板 {id}：{reason}',
  'templates.one-document': '模板必须是单个 YAML 文档',
  'templates.invalid-site': 'SERVICE_URL_{name} 的端口或路径不能用于路由',
  'templates.with-files': '模板会替换堆栈的文件，因此请求中不能同时包含文件或晋级',
  'templates.replaces-files': '模板 {id} 会替换堆栈 {stack} 当前的文件，包括你的修改',
  'templates.regenerated': '将为 {names} 生成新值，已保存的数据可能依赖旧值',
  'templates.old-volumes':
    '之前的堆栈留下了卷 {volumes}，其中的数据可能需要原来的密码。请用 shoal stack deploy --env 提供 {names}，或用 shoal stack rm {stack} --volumes 删除数据',
  'templates.required': '请为 {names} 提供值，例如使用 shoal stack deploy --env NAME=VALUE',
  'templates.left-empty': '以下变量既没有值也没有默认值，因此为空：{names}',
  'templates.needs-name':
    '多个应用共用一个主机名，而网格没有域名。请用 shoal stack deploy --route {service}=NAME:{port} 指定名称',
  'templates.by-address':
    '{service} 没有主机名，因此它得到的 URL 是 {url}。如需指定：shoal stack deploy {stack} --route {service}=NAME:{port}',
  'templates.library-reserved': '名称 {name} 属于内置模板，请换一个',
  'templates.library-needs-http': '模板库的 URL 必须以 https:// 或 http:// 开头',
  'templates.no-branch': '{url} 没有分支 {branch}',
  'templates.library-empty':
    '{url} 的 {directory} 中没有模板；请用 shoal stack template library set --directory 指定文件夹',
  'templates.library-too-large': '模板库太大：最多 {count} 个模板，总计 {size}，压缩后 {packed}',
};
