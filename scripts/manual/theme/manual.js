// The manual follows the theme that src/app/settings.ts has stored.
try {
  const theme = localStorage.getItem("theme");
  if (theme !== null) document.documentElement.dataset.theme = theme;
} catch {
  // Storage is blocked.
}
