// Vite provides a style sheet as minified text if its import ends in "?inline".
declare module "*.css?inline" {
  const text: string;
  export default text;
}
