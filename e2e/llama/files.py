"""Install llama.cpp and convert the model on first use. Both stay in the e2e cache."""

import subprocess
from pathlib import Path

from e2e.bed import build_cache, conda, timing, venvs
from e2e.bed.prerequisites import UnavailableError

LLAMA_CPP = conda.Package("llama.cpp", "9222")
MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"
REQUIREMENTS = ("gguf==0.19.0", "huggingface-hub", "safetensors")


def ensure_server() -> Path:
    """Return the path of llama-server. Raises UnavailableError."""
    return conda.ensure_program(LLAMA_CPP).with_name("llama-server")


def ensure_model() -> Path:
    """Return the path of the GGUF file. Raises UnavailableError."""
    path = build_cache.get_cache_dir() / f"{MODEL.rpartition('/')[2]}.gguf"
    with build_cache.lock("model"):
        if not path.exists():
            python, partial = venvs.ensure_python("gguf", REQUIREMENTS), path.with_suffix(".part")
            command = [python, "-I", Path(__file__).with_name("convert.py"), MODEL, partial]
            with timing.measure("convert the model"):
                result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode:
                reason = f"{MODEL} cannot be converted: {result.stderr.strip()[-300:]}"
                raise UnavailableError(reason, "check that Hugging Face is reachable")
            partial.rename(path)
    return path
