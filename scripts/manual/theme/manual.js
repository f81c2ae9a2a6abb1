// The manual follows the theme that src/app/settings.ts has stored.
try {
  const theme = localStorage.getItem("theme");
  if (theme !== null) document.documentElement.dataset.theme = theme;
} catch {
  // Storage is blocked.
}

// npm needs the tarball's absolute URL, and the site may be served from any folder of any host.
document.addEventListener("DOMContentLoaded", () => {
  const link = document.querySelector("a#tarball");
  if (link === null) return;
  const url = link.href.replaceAll("'", "%27");
  const needsQuotes = /[^\w%./:~-]/.test(url);
  document.querySelector("#tarball-url").textContent = needsQuotes ? `'${url}'` : url;
});
