"""Run the mass-change guard in the controller: its holds, its baseline and its reports."""
