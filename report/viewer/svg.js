// Writes SVG with the functions of a canvas, as far as lanes.js uses them. So a figure of a page is
// drawn by the same code as the picture in the browser.

class SvgPen {
  constructor() {
    Object.assign(this, { parts: [], path: "", dash: "", hasHalo: false });
    Object.assign(this, { fillStyle: "", strokeStyle: "", lineWidth: 1, globalAlpha: 1, font: "", textAlign: "left" });
  }
  number(value) { return String(Math.round(value * 10) / 10); }
  add(tag, attributes, text) {
    const all = { ...attributes, opacity: this.globalAlpha < 1 ? this.globalAlpha : "" };
    const list = Object.entries(all).filter(([, value]) => value !== "").map(([name, value]) => ` ${name}="${typeof value === "number" ? this.number(value) : escapeHtml(value)}"`);
    this.parts.push(`<${tag}${list.join("")}${text === undefined ? "/>" : `>${escapeHtml(text)}</${tag}>`}`);
  }
  get stroked() { return { fill: "none", stroke: this.strokeStyle, "stroke-width": this.lineWidth, "stroke-dasharray": this.dash }; }

  setLineDash(list) { this.dash = list.join(" "); }
  fillRect(x, y, width, height) { this.add("rect", { x, y, width, height, fill: this.fillStyle }); }
  strokeRect(x, y, width, height) { this.add("rect", { x, y, width, height, ...this.stroked }); }

  // ---- Paths. ----

  beginPath() { this.path = ""; }
  to(letter, ...numbers) { this.path += letter + numbers.map(this.number).join(" "); }
  moveTo(x, y) { this.to("M", x, y); }
  lineTo(x, y) { this.to("L", x, y); }
  rect(x, y, width, height) { this.roundRect(x, y, width, height, 0); }
  roundRect(x, y, width, height, radius) {
    const [a, b, c, d] = (Array.isArray(radius) ? radius : Array(4).fill(radius)).map((it) => Math.min(it, width / 2));
    const corner = (r, dx, dy) => { if (r) this.path += `a${r} ${r} 0 0 1 ${this.number(dx)} ${this.number(dy)}`; };
    this.to("M", x + a, y); this.to("H", x + width - b); corner(b, b, b);
    this.to("V", y + height - c); corner(c, -c, c); this.to("H", x + d); corner(d, -d, -d);
    this.to("V", y + a); corner(a, a, -a); this.path += "z";
  }
  // A whole circle: the lanes have no other arcs.
  arc(x, y, radius) {
    this.to("M", x - radius, y);
    for (const side of [2, -2]) this.path += `a${radius} ${radius} 0 0 1 ${side * radius} 0`;
  }
  fill() { if (this.path) this.add("path", { d: this.path, fill: this.fillStyle }); }
  stroke() { if (this.path) this.add("path", { d: this.path, ...this.stroked }); }

  // ---- Text. ----

  get size() { return +/([\d.]+)px/.exec(this.font)[1]; }
  // Does not ask the browser, so that the same run gives the same figure with all fonts.
  measureText(text) {
    const part = (c) => /[iljtfrI1.,:;'|()[\] ]/.test(c) ? 0.38 : /[mwMW%]/.test(c) ? 0.95 : 0.62;
    const bold = /^[67]/.test(this.font) ? 1.12 : 1;
    return { width: this.size * bold * [...text].reduce((sum, c) => sum + part(c), 0) };
  }
  strokeText() { this.hasHalo = true; }
  fillText(text, x, y) {
    const weight = /^\d+(?= )/.exec(this.font)?.[0] ?? "", anchor = { left: "", center: "middle", right: "end" }[this.textAlign];
    const halo = this.hasHalo ? { stroke: this.strokeStyle, "stroke-width": this.lineWidth, "stroke-linejoin": "round", "paint-order": "stroke" } : {};
    this.add("text", { x, y, fill: this.fillStyle, "font-size": this.size, "font-weight": weight, "text-anchor": anchor, ...halo }, text);
    this.hasHalo = false;
  }

}

// The text of an SVG file that `draw(pen)` draws: for light and for dark surroundings, if there are two themes.
function svgOf(width, height, themes, draw) {
  const before = ui.theme, size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`;
  const drawings = themes.map((name) => {
    const pen = new SvgPen();
    ui.theme = name; dress();
    draw(pen);
    return `<g class="${name}">\n${pen.parts.join("\n")}\n</g>\n`;
  });
  ui.theme = before; dress();
  const style = themes.length === 1 ? "" : "<style>.dark { display: none } @media (prefers-color-scheme: dark) { .dark { display: inline } .light { display: none } }</style>\n";
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="${escapeHtml(theme.text)}">\n${style}${drawings.join("")}</svg>\n`;
}
