"use strict";
const PAGE_SIZE = 200;
const byId = (id) => document.getElementById(id);
const data = JSON.parse(byId("data").textContent);
const searchTexts = data.rows.map((row) =>
  [row.gateway, row.host, row.owner, row.visibility, row.access, row.tags, Object.keys(row.notes), row.rules.map(Object.values)]
    .flat(Infinity).join(" ").toLowerCase());

// append() turns strings into text nodes, so input is never parsed as HTML.
function element(tag, className, ...children) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...children);
  return node;
}

function renderBackend([name, percent, model]) {
  const meter = Object.assign(element("meter", ""), { max: 100, value: percent });
  return element("div", "", meter, `${percent}% ${name}`, ...(model ? [element("div", "muted model", model)] : []));
}

function renderRule(rule) {
  return element("div", "rule",
    element("div", "", ...rule.matches.map((match) => element("code", "", match))),
    element("div", "", ...rule.backends.map(renderBackend), element("div", "muted", rule.details.join(", "))));
}

function renderRow(row) {
  const tags = row.tags.map((tag) => element("span", "badge", `tag ${tag}`));
  if (row.access) tags.unshift(element("span", "badge", row.access));
  return element("article", "",
    element("div", "", element("strong", "", row.host), element("div", "muted", row.owner), ...tags),
    element("div", "", ...row.rules.map(renderRule)),
    ...Object.entries(row.notes).map(([text, kind]) => element("div", `note ${kind}`, text)));
}

function renderShare({ name, model, before, after }) {
  const shares = [...new Set([before, after])].filter((percent) => percent !== null);
  const share = element(shares.length > 1 ? "strong" : "span", "", shares.map((percent) => `${percent}%`).join(" \u2192 "));
  return element("div", "split", element("span", "", name), share, element("span", "", model));
}

function renderService(service) {
  const changes = Object.entries(service.changes).map(([title, kind]) =>
    element("span", `note ${kind}`, kind === "new" ? "New URLs" : title));
  return element("tr", "",
    element("td", "", element("div", "", service.name), ...changes),
    element("td", "", ...service.backends.map(renderShare)));
}

function render(limit) {
  const words = byId("search").value.toLowerCase().split(/\s+/);
  const onlyFlagged = byId("flagged").checked;
  const rows = data.rows.filter((row, index) =>
    (!onlyFlagged || Object.keys(row.notes).length) && words.every((word) => searchTexts[index].includes(word)));
  const owners = new Set(rows.map((row) => row.owner));
  const services = data.services.filter((service) =>
    owners.has(service.name) || words.every((word) => service.name.toLowerCase().includes(word)));
  byId("services").replaceChildren(...services.slice(0, limit).map(renderService));
  byId("summary").hidden = !services.length;
  const sections = new Map();
  for (const row of rows.slice(0, limit)) {
    // Lost URLs are sorted first, and get sections of their own above those of all gateways.
    const name = `${row.lost ? "Stops answering at gateway" : "Gateway"} ${row.gateway} `;
    if (!sections.has(name)) {
      const title = element("h2", "", name, element("span", "badge", row.visibility));
      sections.set(name, element("section", "", title));
    }
    sections.get(name).append(renderRow(row));
  }
  byId("routes").replaceChildren(...(rows.length ? sections.values() : ["No routes found."]));
  byId("count").textContent = `${rows.length} of ${data.rows.length} routes`;
  byId("more").hidden = Math.max(rows.length, services.length) <= limit;
  byId("more").onclick = () => render(limit + PAGE_SIZE);
}

Object.assign(byId("caveat"), { textContent: data.caveat, hidden: !data.caveat });
byId("totals").textContent = data.summary;
for (const id of ["traffic", "findings"]) {
  byId(id).hidden = !data[id].length;
  byId(id).querySelector("pre").textContent = data[id].join("\n");
}
for (const id of ["search", "flagged"]) byId(id).addEventListener("input", () => render(PAGE_SIZE));
byId("search").value = new URLSearchParams(location.hash.slice(1)).get("q") ?? "";
byId("search").dispatchEvent(new Event("input"));
