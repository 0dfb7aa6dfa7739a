export function seedOf(ui: string, given?: string): string | undefined;
