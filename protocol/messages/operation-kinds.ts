/** The title of each kind of sequential operation. A kind exists once it is listed here. */
export const operationKinds = {
  'operation-kinds.collect': 'image garbage collection on {count} {count|host|hosts}',
  'operation-kinds.database-import': 'import into database {database}',
  'operation-kinds.database-upgrade': 'upgrade of database {database} to {image}',
  'operation-kinds.database-remove': 'removal of database {database}',
  'operation-kinds.preheat': 'preheat of {image} on {count} {count|host|hosts}',
  'operation-kinds.verify': 'blob verification on {count} {count|host|hosts}',
  'operation-kinds.push': 'push of commit {commit} to stack {stack}',
  'operation-kinds.key-rotation': 'rotation of the mesh key',
  'operation-kinds.mesh-upgrade': 'upgrade of the mesh to {release}',
  'operation-kinds.reboot': 'rolling reboot',
  'operation-kinds.stack-deploy': 'deploy of stack {stack}',
  'operation-kinds.stack-fork': 'creation of the fork {stack}',
  'operation-kinds.stack-remove': 'removal of stack {stack}',
  'operation-kinds.stack-rollback': 'rollback of stack {stack}',
} as const;
