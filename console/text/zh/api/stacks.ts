export const stacks = {
  'stacks.not-found': '堆栈“{stack}”不存在。查看堆栈：shoal stack ls',
} as const;
