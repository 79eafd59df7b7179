"""Edit a record of models as no controller does."""

from ingressctl.api.records import replace


def rename_models(record, rename):
    rejected = tuple(replace(entry, model=rename(entry.model)) for entry in record.rejected)
    return replace(record, accepted=tuple(map(rename, record.accepted)), rejected=rejected)
