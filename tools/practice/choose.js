// Runs before the viewer's scripts, and gives them the run of the exercise that the address names: 2B.html#3.

/* exported stage, exercises, current, exercise */

const { stage, exercises } = JSON.parse(document.getElementById("exercises").textContent);
const current = Math.min(exercises.length, Math.max(1, parseInt(location.hash.slice(1), 10) || 1));
const exercise = exercises[current - 1];
document.getElementById("data").textContent = exercise.picture;
addEventListener("hashchange", () => location.reload());
