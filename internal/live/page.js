"use strict";
// The page also works without this script, by reloading itself. With the script, the page's own URL
// streams the part that changes, which the server renders and escapes.
const live = document.getElementById("live");
const state = document.getElementById("state");
const search = document.querySelector("input[type=search]");

// The server sends an event every two seconds, even if nothing has changed.
const maxSilence = 8000;
const retryEvery = 5000;

let stream;
let connectedAt = 0;
let heardAt = Date.now(); // when the server last confirmed its data
let shownAt = heardAt; // the same for the data on the screen
let isConnected = false;
let isPressed = false;
let postponed = null; // an update that waits for the end of a click or a selection
let lostScroll = null; // where the user was before the content became too short
const opened = new Set(); // includes details that are currently missing from the page

function isSelecting() {
  const selection = document.getSelection();
  return !selection.isCollapsed && selection.containsNode(live, true);
}

// receive takes an update, or null if the data has not changed.
function receive(html) {
  heardAt = Date.now();
  isConnected = true;
  postponed = html ?? postponed;
  refresh();
}

// refresh shows the latest update, unless that would end a click or a selection. It then says how current the page is.
function refresh() {
  if (postponed !== null && !isPressed && !isSelecting()) {
    show(postponed);
    postponed = null;
  }
  if (postponed === null) shownAt = heardAt;

  const time = new Date(shownAt).toLocaleTimeString("en-GB", { timeZone: "UTC" }) + " UTC";
  if (Date.now() - heardAt > maxSilence) setState("old", `No connection. This data is from ${time}.`);
  else if (postponed !== null && isSelecting()) setState("old", `Paused while text is selected. This data is from ${time}.`);
  else if (isConnected) setState("live", "connected");
  else setState("", "connecting …");
}

function setState(kind, text) {
  state.className = kind;
  if (state.textContent !== text) state.textContent = text; // A screen reader announces each change.
}

// show replaces the changing part.
function show(html) {
  const restoreFocus = rememberFocus();
  const restoreScroll = rememberScroll();
  rememberOpened();

  live.innerHTML = html;
  addCopy();

  restoreOpened();
  restoreScroll();
  restoreFocus();
}

function rememberOpened() {
  for (const d of live.querySelectorAll("details")) {
    if (d.open) opened.add(d.id);
    else opened.delete(d.id);
  }
}

function restoreOpened() {
  for (const d of live.querySelectorAll("details")) d.open = opened.has(d.id);
}

function listIDs() {
  return [...live.querySelectorAll("[id]")].map((e) => e.id);
}

// keepsOrder reports whether the IDs that are in both lists have the same order.
function keepsOrder(before, after) {
  const shared = new Set(before).intersection(new Set(after));
  const order = (ids) => ids.filter((id) => shared.has(id)).join("\n");
  return order(before) === order(after);
}

function isOnScreen(element) {
  const { top, bottom } = element.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}

// rememberScroll returns a function that keeps the reader's place. An open row stays where it is. Otherwise, the topmost
// row stays if rows above it come or go. If the rows are ranked anew, the page does not follow any of them.
function rememberScroll() {
  const y = lostScroll?.to === scrollY ? lostScroll.from : scrollY;
  const ids = listIDs();
  const open = [...live.querySelectorAll("details[open]")].find(isOnScreen);
  const row = open ?? [...live.querySelectorAll("[id]")].find(isOnScreen);
  const top = row?.getBoundingClientRect().top;

  return () => {
    const next = y > 0 && row && (open || keepsOrder(ids, listIDs())) && document.getElementById(row.id);
    const wanted = next ? scrollY + next.getBoundingClientRect().top - top : y;
    scrollTo(scrollX, wanted);
    lostScroll = scrollY < wanted - 1 ? { from: wanted, to: scrollY } : null;
  };
}

// rememberFocus returns a function that focuses the successor of the focused element.
function rememberFocus() {
  const active = document.activeElement;
  if (!live.contains(active)) return () => {};

  const href = active.getAttribute("href");
  const details = active.closest("details")?.id;
  const scope = () => details ? document.getElementById(details) : live;
  const buttons = () => [...(scope()?.querySelectorAll(".copy") ?? [])];
  const copy = buttons().indexOf(active);

  return () => {
    const next = buttons()[copy] ?? scope()?.querySelector(href === null ? "summary" : `a[href="${CSS.escape(href)}"]`);
    next?.focus({ preventScroll: true });
  };
}

// addCopy adds a Copy button to each command and patch.
function addCopy() {
  for (const pre of live.querySelectorAll("pre")) {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "copy";
    button.textContent = "Copy";
    pre.before(button);
  }
}

live.addEventListener("click", (event) => {
  const button = event.target.closest(".copy");
  if (!button) return;
  const selection = document.getSelection();
  selection.selectAllChildren(button.nextElementSibling);
  // Use execCommand, because navigator.clipboard needs HTTPS. If copying fails, the text stays
  // selected.
  if (!document.execCommand("copy")) return;
  selection.removeAllRanges();
  button.textContent = "Copied";
});

// A click is lost if its element is replaced between the press and the release.
live.addEventListener("pointerdown", () => { isPressed = true; });
for (const type of ["pointerup", "pointercancel", "contextmenu"]) {
  addEventListener(type, () => setTimeout(() => { isPressed = false; }, 300)); // The click follows the release.
}

function connect() {
  stream?.close();
  connectedAt = Date.now();
  stream = new EventSource(location.href);
  stream.addEventListener("view", (event) => receive(event.data));
  stream.addEventListener("unchanged", () => receive(null));
  stream.addEventListener("error", () => {
    isConnected = false;
    if (stream.readyState === EventSource.CLOSED) fetchOnce();
  });
}

// fetchOnce updates a page whose stream was rejected, because the server has too many viewers. Unlike a reload,
// a failed fetch keeps the page.
async function fetchOnce() {
  const response = await fetch(location.href).catch(() => null);
  const page = new DOMParser().parseFromString(await response?.text().catch(() => "") ?? "", "text/html");
  const part = page.getElementById("live");
  if (part) receive(part.innerHTML);
}

// A frozen server or a broken network leaves the stream open, so only silence reveals them.
setInterval(() => {
  if (document.hidden) return;
  const isBroken = stream?.readyState === EventSource.CLOSED || Date.now() - heardAt > maxSilence;
  if (isBroken && Date.now() - connectedAt > retryEvery) connect();
  refresh();
}, 1000);

// A submitted search belongs to the next page.
let isSubmitted = false;
addEventListener("submit", () => {
  isSubmitted = true;
  savePlace();
});

function savePlace() {
  rememberOpened();
  history.replaceState({ opened: [...opened], y: scrollY, search: isSubmitted ? search.defaultValue : search?.value }, "");
}

// restorePlace undoes a reload, or a return with Back. The URL holds the submitted search and the order.
function restorePlace() {
  history.scrollRestoration = "manual";
  if (!history.state) return;

  for (const id of history.state.opened) opened.add(id);
  restoreOpened();
  if (search) search.value = history.state.search;
  scrollTo(0, history.state.y);
}

let saving;
for (const type of ["toggle", "input", "scroll"]) {
  addEventListener(type, () => {
    clearTimeout(saving); // Browsers limit the rate of replaceState.
    saving = setTimeout(savePlace, 100);
  }, { capture: true });
}
addEventListener("beforeunload", savePlace);

// Close the stream while the page is hidden, so that the page does not count as a live viewer.
document.addEventListener("visibilitychange", () => {
  stream?.close();
  if (!document.hidden) connect();
});
// Also close the stream when the user leaves the page. Reopen it if the browser restores the page
// from its cache.
addEventListener("pagehide", () => stream?.close());
addEventListener("pageshow", (event) => {
  if (!event.persisted) return;
  if (isSubmitted) search.form.reset();
  isSubmitted = false;
  connect();
});

addCopy();
restorePlace();
if (!document.hidden) connect();
