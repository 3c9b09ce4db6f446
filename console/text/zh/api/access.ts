import type { access as english } from '../../../../protocol/messages/access.ts';

export const access: Record<keyof typeof english, string> = {
  'access.credential-created': '已创建 API 令牌“{credential}”，角色为 {role}',
  'access.credential-revoked': '已吊销 API 令牌“{credential}”',
  'access.token-already-shown': '凭据“{credential}”已由先前的尝试创建，其令牌无法再次显示。请吊销后重新创建。',
  'access.admin-required': '操作 {action} 需要 admin 角色，而“{actor}”是只读访客。',
  'access.credential-exists': '凭据“{id}”已存在。请换一个名称，或先吊销它。',
  'access.name-taken': '已被使用',
  'access.too-many-credentials': '网格的凭据数已达上限 {max}。请先吊销一个。',
  'access.credential-not-found': '凭据“{id}”不存在。',
  'access.last-admin': '“{id}”是最后一个管理员，无法吊销。请先创建另一个管理员凭据。',
  'access.registry-only': '此令牌只能用于镜像仓库。要使用 API，请创建不带该范围的令牌。',
  'access.restricted': '编码代理不能执行此操作（{what}）。请让用户来执行。',
  'access.restricted-team': '编码代理不能更改团队 {team} 的堆栈，因为其用户不是该团队的开发者。请让用户来执行。',
  'access.mesh-admin-required': '只有 mesh 管理员可以执行此操作（{action}）。',
  'access.team-role-required': '操作 {action} 需要团队角色 {role}。请联系团队管理员。',
  'access.not-found': '{kind}“{name}”不存在，或者你无权访问。',
  'access.blocked-address':
    '{host} 是回环、元数据或容器地址（{address}），Shoal 不会访问它。请使用服务器的公网或局域网地址。',
  'access.destination-not-listed': '{host}:{port} 不在团队的出站允许列表中。请检查名称，或请 mesh 管理员添加它的地址。',
};
