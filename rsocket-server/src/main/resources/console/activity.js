// The chart of changes and deletes over time. Each kind has its own scale, so that a large delete does not flatten the changes.

/* global uPlot */

import { colour, createPlot, fromZero } from "./chart.js";
import { $ } from "./text.js";
import { counted, duration, time } from "./units.js";

const KINDS = { changes: "--key", deletes: "--bad" };
const FONT = "11px Inter, system-ui, sans-serif";
const DAY_MILLIS = 86_400_000;
const DRAG_PIXELS_MIN = 4;

/** The chart goes on to the end of the window, unless the quiet time would take more bars than this. */
const EMPTY_BARS_MAX = 120;

let plots = [];
let step = 0;

/** `onNarrow` gets the start and the end of the time that the user has dragged over, or of the bar that was clicked. */
export function start(onNarrow) {
  plots = Object.entries(KINDS).map(([kind, name]) => {
    const axis = { font: FONT, stroke: colour("--quiet"), ticks: { show: false }, grid: { stroke: colour("--line"), width: 1 } };
    const plot = createPlot($(kind + "-plot"), {
      padding: [8, 20, kind === "deletes" ? 0 : 8, 0],
      scales: { x: { range: (self, min, max) => [min - step / 2, max + step / 2] }, y: fromZero },
      axes: [
        { ...axis, show: kind === "deletes", size: 22, space: 80, grid: { show: false }, values: timeLabels },
        { ...axis, size: 42, space: 22, values: (self, counts) => counts.map(countLabel) },
      ],
      cursor: { y: false, points: { show: false }, drag: { setScale: false, click: () => {} }, sync: { key: "activity" } },
      series: [{}, { fill: colour(name), stroke: colour(name), width: 1, points: { show: false }, paths: uPlot.paths.bars({ size: [0.8, 24] }) }],
      hooks: { setCursor: [describe] },
    });
    plot.over.addEventListener("mousedown", ({ clientX }) =>
      addEventListener("mouseup", event => narrow(plot, clientX, event.clientX, onNarrow), { once: true }));
    return plot;
  });
}

/** Narrows to whole bars, so that the window has all that the selected bars count. */
function narrow(plot, downX, upX, onNarrow) {
  const { left } = plot.over.getBoundingClientRect();
  const ends = Math.abs(upX - downX) < DRAG_PIXELS_MIN ? [downX, downX] : [Math.min(downX, upX), Math.max(downX, upX)];
  const [first, last] = ends.map(x => plot.data[0][plot.posToIdx(x - left)]);
  if (first !== undefined) {
    onNarrow(first - step / 2, last + step / 2);
  }
}

const countLabel = count => (Number.isInteger(count) ? count.toLocaleString("en", { notation: "compact" }) : "");

const timeLabels = (plot, times, axis, space, interval) => times.map(millis => new Date(millis).toLocaleString([],
  interval >= DAY_MILLIS || new Date(millis).setHours(0, 0, 0, 0) === millis
    ? { month: "short", day: "numeric" }
    : { hourCycle: "h23", hour: "2-digit", minute: "2-digit", second: interval < 60_000 ? "2-digit" : undefined }));

/** Draws the peer's buckets, and empty ones where it has left them out. A bar's time is its middle. */
export function show({ stepMillis, buckets }, end) {
  step = stepMillis;
  const byTime = new Map(buckets.map(bucket => [bucket.timeMillis, bucket]));
  const starts = [];
  const latest = buckets.at(-1)?.timeMillis;
  const last = Math.max(latest, Math.min(end - 1, latest + EMPTY_BARS_MAX * step));
  for (let next = buckets[0]?.timeMillis; next <= last; next += step) {
    starts.push(next);
  }
  $("activity").hidden = starts.length === 0;
  Object.keys(KINDS).forEach((kind, index) => {
    plots[index].setSelect({ width: 0, height: 0 }, false);
    plots[index].setData([starts.map(each => each + step / 2), starts.map(each => byTime.get(each)?.[kind] || null)]);
  });
  describe(plots[0]);
}

function describe({ data: [times], cursor: { idx } }) {
  const count = plot => plots[plot].data[1][idx] ?? 0;
  $("activity-hint").textContent = times[idx] === undefined
    ? `One bar is ${duration(step)}. Click or drag to narrow the time.`
    : `${time(times[idx] - step / 2)}: ${counted(count(0), "change")}, ${counted(count(1), "delete")}`;
}
