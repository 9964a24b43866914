package vaultsnapshot.cli.plan.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.recovery.plan.FieldDiff;

final class RowTest {
  @Test
  void manyAddedFieldsDoNotHideAReplacedOne() {
    List<FieldDiff> fields = new ArrayList<>();
    for (int i = 0; i < 29; i++) {
      fields.add(new FieldDiff.Sensitive("setting_" + i, FieldDiff.Edit.ADD));
    }
    fields.add(new FieldDiff.Sensitive("token", FieldDiff.Edit.CHANGE));
    Row row = new Row(Row.Marker.UPDATE, "secret/db", false, fields, List.of(), List::of, "");

    assertThat(row.summaryLine(new Layout(80)).text()).contains("replace token").endsWith("...");
    assertThat(row.lines(new Layout(80)).get(1).text()).endsWith("replace token");
  }
}
