import { renderMermaidSVG } from "beautiful-mermaid";

/** The colours are the theme's CSS variables, so the same image works in both the light and the dark theme. */
const COLOURS = { bg: "var(--vp-c-bg)", fg: "var(--vp-c-text-1)", accent: "var(--vp-c-brand-1)", transparent: true };

/** Renders a Mermaid diagram as HTML when the site is built, so that the browser needs no script for it. */
export const diagramHtml = (source) => {
  // The renderer imports a web font, but the site must not load external resources.
  const svg = renderMermaidSVG(source, COLOURS).replace(/@import url\([^)]*\);/g, "");
  // Vue does not allow a style element in a template.
  return `<div class="diagram" v-html="decodeURIComponent('${encodeURIComponent(svg).replaceAll("'", "%27")}')"></div>`;
};
