// Parses terminal colours and font weights (ECMA-48 SGR). visible.ts displays other escape sequences by name.

export interface Run {
  from: number; // The index in the text just after the escape code that starts the run.
  to: number;
  style: string; // CSS class names, or empty for unstyled text.
}

const code = /\x1b\[([\d;:]*)m/g;

// Replaces the colour codes with spaces, so that all other characters keep their offsets.
export const withBlankColours = (text: string): string => text.replace(code, (found) => " ".repeat(found.length));

// Splits the text into styled runs that exclude the escape codes. Returns undefined if the text has no such codes.
export function runsOf(text: string): Run[] | undefined {
  if (!text.includes("\x1b[")) return undefined;
  const out: Run[] = [];
  const style = new Style();
  let at = 0;
  for (const m of text.matchAll(code)) {
    if (m.index > at) out.push({ from: at, to: m.index, style: style.names() });
    style.apply(m[1]!);
    at = m.index + m[0].length;
  }
  if (at === 0) return undefined;
  if (at < text.length) out.push({ from: at, to: text.length, style: style.names() });
  return out;
}

const weights: Record<number, string> = { 1: "bold", 2: "dim", 3: "italic", 4: "underline" };
const colours = ["black", "red", "green", "yellow", "blue", "magenta", "cyan", "white"];

class Style {
  private colour = "";
  private readonly weight = new Set<string>();

  names(): string {
    return [...this.weight, this.colour].filter((n) => n !== "").join(" ");
  }

  apply(codes: string): void {
    const all = codes.split(/[;:]/).map(Number); // An empty parameter means 0.
    for (let i = 0; i < all.length; i++) {
      const c = all[i]!;
      if (c === 0) {
        this.colour = "";
        this.weight.clear();
      } else if (weights[c]) this.weight.add(weights[c]);
      else if (c === 22) this.weight.clear();
      else if (c === 39) this.colour = "";
      else if (c >= 30 && c <= 37) this.colour = colours[c - 30]!;
      else if (c >= 90 && c <= 97) this.colour = colours[c - 90]!;
      else if (c === 38 || c === 48) {
        const named = all[i + 1] === 5 ? ofPalette(all[i + 2]!) : nearest(all.slice(i + 2, i + 5));
        if (c === 38) this.colour = named;
        i += all[i + 1] === 5 ? 2 : 4;
      }
    }
  }
}

// Maps a 256-colour palette index to one of the eight basic colours, which are readable in both themes.
function ofPalette(n: number): string {
  if (n < 16) return colours[n % 8]!;
  if (n >= 232) return "white";
  const of = (step: number) => (Math.floor((n - 16) / step) % 6) * 51;
  return nearest([of(36), of(6), of(1)]);
}

function nearest(rgb: number[]): string {
  const most = Math.max(...rgb);
  const bits = rgb.map((v) => (most > 0 && v > most * 0.6 ? 1 : 0));
  return colours[(bits[0] ?? 0) + 2 * (bits[1] ?? 0) + 4 * (bits[2] ?? 0)]!;
}
